package dev.kelvin.memory;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Divides the memory of a node's process, with the same shares as the operator. The rest is for
 * buffers, code and threads.
 *
 * @param totalBytes the memory that the node may use
 */
public record MemorySizes(long totalBytes) {
  private static final long MIB = 1 << 20;

  /** The sizes for the container or the machine of this process. */
  public static MemorySizes detect() {
    long visible =
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    return of(visible, machineBytes().orElse(visible));
  }

  /** A node has the limit of its container for itself, but shares a machine with others. */
  static MemorySizes of(long visibleBytes, long machineBytes) {
    boolean limited = visibleBytes < machineBytes - MIB;
    return new MemorySizes(
        limited
            ? visibleBytes
            : Math.min(visibleBytes, Math.clamp(visibleBytes / 8, 1024 * MIB, 8192 * MIB)));
  }

  private static OptionalLong machineBytes() {
    try {
      var total =
          Pattern.compile("MemTotal: +([0-9]+) kB")
              .matcher(Files.readString(Path.of("/proc/meminfo")));
      return total.find()
          ? OptionalLong.of(Long.parseLong(total.group(1)) << 10)
          : OptionalLong.empty();
    } catch (IOException notLinux) {
      return OptionalLong.empty();
    }
  }

  /** At 32 GiB, references would double in size, and the AOT cache would not fit the JVM. */
  public long heapBytes() {
    return Math.clamp(totalBytes * 3 / 8, 96 * MIB, 30 * 1024 * MIB);
  }

  public long blockCacheBytes() {
    return Math.max(16 * MIB, totalBytes / 8 - 32 * MIB);
  }

  public long memtableBytes() {
    return Math.clamp(totalBytes / 16, 16 * MIB, 256 * MIB);
  }
}
