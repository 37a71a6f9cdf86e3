package dev.kelvin.sizing;

import org.jspecify.annotations.NullMarked;

/**
 * Divides the memory of a node's process. Each share is an upper limit. The rest is for buffers,
 * code, threads, and tables that are being flushed, which take about 200 MiB.
 *
 * @param totalBytes the memory that the node may use
 */
@NullMarked
public record MemoryShares(long totalBytes) {
  private static final long MIB = 1 << 20;

  /** At 32 GiB, references would double in size, and the AOT cache would not fit the JVM. */
  public long heapBytes() {
    return Math.clamp(totalBytes * 3 / 8, 96 * MIB, 30 * 1024 * MIB);
  }

  /** The heap unless {@code --memory} asks for more, because its collections stop the node. */
  public long defaultHeapBytes() {
    return Math.min(heapBytes(), 3 * 1024 * MIB);
  }

  public long blockCacheBytes() {
    return Math.max(16 * MIB, totalBytes / 8 - 32 * MIB);
  }

  public long memtableBytes() {
    return Math.clamp(totalBytes / 16, 16 * MIB, 256 * MIB);
  }
}
