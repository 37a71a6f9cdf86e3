package dev.kelvin.store.snapshot;

import dev.kelvin.store.model.SnapshotContent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a checkpoint as a snapshot in Kelvin's own format (docs/snapshots.md). */
@NullMarked
final class NativeExport implements SnapshotContent {
  private final SnapshotHeader header;
  private final Path directory;
  private final FileCheck check;
  private final byte[] start;
  private final byte[] buffer = new byte[64 << 10];
  private final Iterator<SnapshotHeader.FileEntry> entries;
  private final List<Integer> crcs = new ArrayList<>();
  private final CRC32C crc = new CRC32C();
  private @Nullable InputStream file;
  private long leftBytes;

  NativeExport(SnapshotHeader header, Path directory, FileCheck check) {
    this.header = header;
    this.directory = directory;
    this.check = check;
    start = header.encode();
    entries = header.files().iterator();
  }

  @Override
  public long bytes() {
    return header.bodyBytes(start.length);
  }

  @Override
  public ByteBuffer next() throws IOException {
    if (crcs.isEmpty()) {
      crcs.add(ByteBuffer.wrap(start).getInt(start.length - SnapshotHeader.CRC));
      return ByteBuffer.wrap(start);
    }
    if (file == null && entries.hasNext()) {
      var entry = entries.next();
      var path = directory.resolve(entry.name());
      check.verify(path);
      file = Files.newInputStream(path);
      leftBytes = entry.size();
      crc.reset();
    }
    return file != null
        ? read(file)
        : ByteBuffer.allocate(
                SnapshotHeader.END_MAGIC.length
                    + SnapshotHeader.CRC
                    + header.paddingBytes(start.length))
            .put(SnapshotHeader.END_MAGIC)
            .putInt(SnapshotHeader.wholeCrc(crcs))
            .rewind();
  }

  private ByteBuffer read(InputStream in) throws IOException {
    if (leftBytes == 0) {
      close();
      crcs.add((int) crc.getValue());
      return ByteBuffer.allocate(SnapshotHeader.CRC).putInt(crcs.getLast()).flip();
    }
    int length = in.read(buffer, 0, (int) Math.min(leftBytes, buffer.length));
    if (length < 0) {
      throw new IOException("a file of the snapshot has become shorter");
    }
    crc.update(buffer, 0, length);
    leftBytes -= length;
    return ByteBuffer.wrap(buffer, 0, length);
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
