package dev.kelvin.peer;

import dev.kelvin.proto.peer.FileChunk;
import dev.kelvin.proto.peer.FileEnd;
import dev.kelvin.proto.peer.SnapshotHeld;
import dev.kelvin.proto.peer.SnapshotPart;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.task.Cooldown;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jboss.logging.Logger;

/**
 * Receives the files of one snapshot, over one or more streams. It writes them, checks each chunk,
 * each file and the whole snapshot against its checksum, and syncs the files. Not thread-safe.
 */
final class SnapshotReceiver implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.peer");
  private static final int REPORT_SECONDS = 10;

  /**
   * A file is synced after this many bytes, so that the sync at the end of a large file does not
   * take long.
   */
  private static final long SYNC_BYTES = 16 << 20;

  private final long id;
  private final InstallSnapshot message;
  private final SnapshotManifest manifest;
  private final Path directory;

  /** The checksums of the complete files. */
  private final List<Integer> done = new ArrayList<>();

  private final CRC32C crc = new CRC32C();
  private final Cooldown report = new Cooldown(REPORT_SECONDS);
  private FileChannel file;
  private long bytes;
  private long unsynced;
  private boolean complete;

  /**
   * @throws IOException if the directory cannot be created, or the disk has too little space
   */
  SnapshotReceiver(long id, InstallSnapshot message, SnapshotManifest manifest, Path directory)
      throws IOException {
    this.id = id;
    this.message = message;
    this.manifest = manifest;
    this.directory = directory;
    report.begin();
    Files.createDirectories(directory);
    long room = Files.getFileStore(directory).getUsableSpace();
    if (manifest.bytes() > room) {
      throw new IOException(
          "the snapshot takes %d MiB and the disk has %d MiB left"
              .formatted(manifest.bytes() >> 20, room >> 20));
    }
  }

  /** Whether a stream announces the same files of the same snapshot. */
  boolean is(long otherId, InstallSnapshot other, SnapshotManifest files) {
    return id == otherId && message.equals(other) && manifest.equals(files);
  }

  long id() {
    return id;
  }

  InstallSnapshot message() {
    return message;
  }

  Path directory() {
    return directory;
  }

  /** Whether all files are complete and durable. */
  boolean complete() {
    return complete;
  }

  /** Describes what has arrived and was verified. */
  SnapshotHeld held() {
    return SnapshotHeld.newBuilder()
        .setFiles(done.size())
        .setBytes(bytes)
        .setCrc32C((int) crc.getValue())
        .build();
  }

  /**
   * Writes a part of the snapshot.
   *
   * @throws DamagedSnapshotException if the part was damaged in transit; it is ignored
   * @throws MalformedMessageException if the part is not allowed at this point
   * @throws IOException if the part cannot be written
   */
  void accept(SnapshotPart part) throws IOException {
    switch (part.getPartCase()) {
      case CHUNK -> chunk(part.getChunk());
      case FILE_END -> fileEnd(part.getFileEnd());
      case END -> end(part.getEnd().getCrc32C());
      default ->
          throw new MalformedMessageException(
              "unexpected part of a snapshot: " + part.getPartCase());
    }
  }

  private void chunk(FileChunk chunk) throws IOException {
    begin(chunk.getFile());
    if (chunk.getOffset() == 0 && bytes > 0) {
      again();
    }
    long left = manifest.files().get(done.size()).getSize() - bytes;
    if (chunk.getOffset() != bytes || chunk.getData().size() > left) {
      throw new MalformedMessageException(
          "bytes from %d on of %s, of which there are %d"
              .formatted(chunk.getOffset(), name(), bytes));
    }
    var buffers = chunk.getData().asReadOnlyByteBufferList();
    var check = new CRC32C();
    for (var buffer : buffers) {
      check.update(buffer.duplicate());
    }
    if ((int) check.getValue() != chunk.getCrc32C()) {
      throw damaged();
    }
    for (var buffer : buffers) {
      crc.update(buffer.duplicate());
      while (buffer.hasRemaining()) {
        file.write(buffer);
      }
    }
    bytes += chunk.getData().size();
    unsynced += chunk.getData().size();
    if (unsynced >= SYNC_BYTES) {
      file.force(false);
      unsynced = 0;
    }
    if (report.isOver()) {
      report.begin();
      long received = bytes + SnapshotManifest.sum(manifest.files().subList(0, done.size()));
      LOG.infof("receiving a snapshot: %d of %d MiB", received >> 20, manifest.bytes() >> 20);
    }
  }

  private void begin(int number) throws IOException {
    if (number != done.size() || number >= manifest.files().size()) {
      throw new MalformedMessageException(
          "a part of file %d of a snapshot where %d is due".formatted(number, done.size()));
    }
    if (file == null) {
      file =
          FileChannel.open(
              directory.resolve(name()), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }
  }

  private String name() {
    return manifest.files().get(done.size()).getName();
  }

  private DamagedSnapshotException damaged() {
    return new DamagedSnapshotException("file " + name() + " did not arrive as it was sent");
  }

  /** Discards what has arrived of the current file. */
  private void again() throws IOException {
    file.truncate(0);
    file.position(0);
    crc.reset();
    bytes = 0;
    unsynced = 0;
  }

  private void fileEnd(FileEnd end) throws IOException {
    // An empty file has no chunk, so it may begin here.
    begin(end.getFile());
    if (bytes != manifest.files().get(done.size()).getSize()) {
      throw new MalformedMessageException(name() + " ends too soon");
    }
    if ((int) crc.getValue() != end.getCrc32C()) {
      again();
      throw damaged();
    }
    file.force(true);
    file.close();
    file = null;
    done.add(end.getCrc32C());
    crc.reset();
    bytes = 0;
    unsynced = 0;
  }

  private void end(int announced) throws IOException {
    if (done.size() != manifest.files().size() || manifest.crc(done) != announced) {
      throw new MalformedMessageException("the snapshot ends, but not as it was announced");
    }
    try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
    complete = true;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
