package dev.kelvin.store.snapshot;

import dev.kelvin.error.FileErrors;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.snapshot.SnapshotHeader.FileEntry;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads a snapshot file from its first to its last byte. Nothing in it is trusted before its
 * checksum is verified. If something is wrong, a {@link BadSnapshotFileException} explains it to
 * the user.
 */
public final class SnapshotFile {
  private static final int BUFFER = 256 << 10;

  private final Path path;
  private final long size;
  private final InputStream in;
  private final MessageDigest digest;
  private final List<Integer> crcs = new ArrayList<>();

  /**
   * Describes a complete and undamaged snapshot file.
   *
   * @param hash checksum of the content, as it is at the end of the file
   * @param size size of the file in bytes
   */
  public record Summary(SnapshotHeader header, int hash, long size) {}

  /** Takes the database files that the snapshot contains. */
  private interface Sink {
    void header(SnapshotHeader header) throws IOException;

    /** Returns a stream that takes the content of a file, and is closed at its end. */
    OutputStream file(FileEntry entry) throws IOException;
  }

  private SnapshotFile(Path path, long size, InputStream in, MessageDigest digest) {
    this.path = path;
    this.size = size;
    this.in = in;
    this.digest = digest;
  }

  /**
   * Verifies the whole file.
   *
   * @throws BadSnapshotFileException when the file is not a complete snapshot, or cannot be read
   */
  public static Summary check(Path file) {
    return read(
        file,
        "read %s",
        new Sink() {
          @Override
          public void header(SnapshotHeader header) {
            // The summary contains the header already.
          }

          @Override
          public OutputStream file(FileEntry entry) {
            return OutputStream.nullOutputStream();
          }
        });
  }

  /**
   * Verifies the whole file, and writes the files of the database durably into a new directory.
   * After a failure, the caller must delete what was written.
   *
   * @throws BadSnapshotFileException as {@link #check}, or when a file cannot be written
   * @throws NoSpaceException when the files are larger than the free space
   */
  static Summary extract(Path file, Path directory) {
    return read(file, "take %s over", into(file, directory));
  }

  /**
   * As {@link #extract(Path, Path)}, from a stream. Only a fault of its content causes a {@link
   * BadSnapshotFileException}.
   */
  static Summary extract(InputStream content, long size, Path directory) throws IOException {
    var name = Path.of("snapshot");
    return read(name, content, size, into(name, directory));
  }

  private static Sink into(Path file, Path directory) {
    return new Sink() {
      @Override
      public void header(SnapshotHeader header) throws IOException {
        Files.createDirectory(directory);
        long room = Files.getFileStore(directory).getUsableSpace();
        if (header.contentBytes() > room) {
          throw new NoSpaceException(
              "%s takes %d MiB and the disk has %d MiB left"
                  .formatted(file, header.contentBytes() >> 20, room >> 20));
        }
      }

      @Override
      public OutputStream file(FileEntry entry) throws IOException {
        return new DurableFile(
            FileChannel.open(
                directory.resolve(entry.name()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE));
      }
    };
  }

  /** A file that is synced before it is closed. */
  private static final class DurableFile extends OutputStream {
    private final FileChannel channel;
    private final OutputStream out;

    DurableFile(FileChannel channel) {
      this.channel = channel;
      this.out = Channels.newOutputStream(channel);
    }

    @Override
    public void write(int b) throws IOException {
      out.write(b);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
    }

    @Override
    public void close() throws IOException {
      try (channel) {
        channel.force(true);
      }
    }
  }

  private static Summary read(Path file, String what, Sink sink) {
    try (var plain = Files.newInputStream(file)) {
      return read(file, plain, Files.size(file), sink);
    } catch (NoSuchFileException e) {
      throw new BadSnapshotFileException("there is no file " + file, e);
    } catch (IOException e) {
      throw new BadSnapshotFileException(
          "cannot " + what.formatted(file) + ": " + FileErrors.reason(file, e), e);
    }
  }

  private static Summary read(Path name, InputStream plain, long size, Sink sink)
      throws IOException {
    var digest = SnapshotExport.sha256();
    var in = new DigestInputStream(new BufferedInputStream(plain, BUFFER), digest);
    return new SnapshotFile(name, size, in, digest).read(sink);
  }

  private Summary read(Sink sink) throws IOException {
    int headerLength = start();
    var header = header(headerLength);
    int start = SnapshotHeader.START + headerLength + SnapshotHeader.CRC;
    checkSize(header.bodyBytes(start) + SnapshotHeader.DIGEST);
    sink.header(header);
    for (var entry : header.files()) {
      content(entry, sink);
    }
    if (!Arrays.equals(bytes(SnapshotHeader.END_MAGIC.length), SnapshotHeader.END_MAGIC)) {
      throw damaged("the mark of its end is missing");
    }
    int hash = SnapshotHeader.wholeCrc(crcs);
    if (number() != hash) {
      throw damaged("the checksum of the whole is wrong");
    }
    for (byte b : bytes(header.paddingBytes(start))) {
      if (b != 0) {
        throw damaged("there is something behind its end");
      }
    }
    var expected = digest.digest();
    if (!Arrays.equals(bytes(SnapshotHeader.DIGEST), expected)) {
      throw damaged("its SHA-256 is wrong");
    }
    return new Summary(header, hash, size);
  }

  /** Reads up to the content of the header, and returns the length of this content. */
  private int start() throws IOException {
    if (size == 0) {
      throw new BadSnapshotFileException(path + " is incomplete: it is empty");
    }
    var magic = SnapshotHeader.MAGIC;
    if (size < magic.length || !Arrays.equals(bytes(magic.length), magic)) {
      throw new BadSnapshotFileException(path + " is no snapshot of Kelvin or etcd");
    }
    if (size < SnapshotHeader.START + Integer.BYTES) {
      throw new BadSnapshotFileException(
          "%s is incomplete: it ends within its header".formatted(path));
    }
    int format = number();
    if (format != SnapshotHeader.FORMAT) {
      throw new BadSnapshotFileException(
          "%s has snapshot format %d, this build reads %d%s"
              .formatted(path, format, SnapshotHeader.FORMAT, UnknownFormatException.REMEDY));
    }
    int headerLength = number();
    if (headerLength < 0 || headerLength > SnapshotHeader.MAX_LENGTH) {
      throw damaged("its header cannot be of %d bytes".formatted(headerLength));
    }
    if (SnapshotHeader.START + headerLength + SnapshotHeader.CRC > size) {
      throw new BadSnapshotFileException(
          "%s is incomplete: it ends within its header".formatted(path));
    }
    return headerLength;
  }

  private SnapshotHeader header(int length) throws IOException {
    var content = bytes(length);
    var crc = new CRC32C();
    crc.update(SnapshotHeader.MAGIC);
    crc.update(ByteBuffer.allocate(8).putInt(SnapshotHeader.FORMAT).putInt(length).flip());
    crc.update(content);
    if (number() != (int) crc.getValue()) {
      throw damaged("the checksum of its header is wrong");
    }
    crcs.add((int) crc.getValue());
    SnapshotHeader header;
    try {
      header = SnapshotHeader.decode(content);
    } catch (IOException e) {
      throw damaged("its header says nonsense: " + e.getMessage());
    }
    try {
      Meta.check(header.storeFormat());
    } catch (UnknownFormatException e) {
      throw new BadSnapshotFileException(path + " holds a " + e.getMessage(), e);
    }
    return header;
  }

  private void checkSize(long expected) {
    if (size < expected) {
      throw new BadSnapshotFileException(
          "%s is incomplete: it has %d of %d bytes".formatted(path, size, expected));
    }
    if (size > expected) {
      throw damaged("it has %d bytes, and should have %d".formatted(size, expected));
    }
  }

  private void content(FileEntry entry, Sink sink) throws IOException {
    var crc = new CRC32C();
    try (var out = sink.file(entry)) {
      for (long left = entry.size(); left > 0; ) {
        var bytes = bytes((int) Math.min(BUFFER, left));
        crc.update(bytes);
        out.write(bytes);
        left -= bytes.length;
      }
    }
    if (number() != (int) crc.getValue()) {
      throw damaged("the checksum of %s in it is wrong".formatted(entry.name()));
    }
    crcs.add((int) crc.getValue());
  }

  private int number() throws IOException {
    return ByteBuffer.wrap(bytes(Integer.BYTES)).getInt();
  }

  private byte[] bytes(int length) throws IOException {
    var bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new BadSnapshotFileException(path + " became shorter while it was read");
    }
    return bytes;
  }

  private BadSnapshotFileException damaged(String what) {
    return new BadSnapshotFileException(path + " is damaged: " + what);
  }
}
