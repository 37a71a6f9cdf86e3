package dev.kelvin.peer;

import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.SnapshotStream.RefusedException;
import dev.kelvin.proto.peer.FileChunk;
import dev.kelvin.proto.peer.FileEnd;
import dev.kelvin.proto.peer.Hello;
import dev.kelvin.proto.peer.SnapshotEnd;
import dev.kelvin.proto.peer.SnapshotHead;
import dev.kelvin.proto.peer.SnapshotHeld;
import dev.kelvin.proto.peer.SnapshotPart;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.FileCheck;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jboss.logging.Logger;

/**
 * Sends the files of one snapshot to one member. The speed is limited by a rate and by the member's
 * flow control. After a broken stream the sender continues with what the member does not have yet.
 * Blocks the calling thread.
 */
final class SnapshotSender {
  private static final Logger LOG = Logger.getLogger("kelvin.peer");
  private static final int CHUNK_BYTES = 256 << 10;

  /**
   * Bytes per second that a transfer has to reach, or half its rate if that is less. There is a
   * limit because the leader keeps its log meanwhile.
   */
  private static final long SLOWEST = 1 << 20;

  /**
   * The limits after which the sender gives up, and its rate.
   *
   * @param bytesPerSecond rate for the contents of the files
   * @param tries number of streams in a row without progress after which the sender gives up
   * @param backoffMillis pause before the second stream; doubled each time, up to {@code
   *     maxBackoffMillis}
   * @param patienceMillis how long to wait for an answer, or until the member takes the next chunk
   * @param graceMillis time for the whole transfer, in addition to the time that it needs at the
   *     lowest speed ({@link #SLOWEST})
   */
  record Limits(
      long bytesPerSecond,
      int tries,
      long backoffMillis,
      long maxBackoffMillis,
      long patienceMillis,
      long graceMillis) {
    /**
     * The limits for production. If a member cannot be reached, the sender retries for up to half a
     * minute.
     */
    static Limits of(long bytesPerSecond) {
      return new Limits(bytesPerSecond, 12, 100, 5_000, 20_000, 60_000);
    }
  }

  private final Supplier<ManagedChannel> connect;
  private final Supplier<Hello> hello;
  private final InstallSnapshot message;
  private final Path directory;
  private final FileCheck check;
  private final Limits limits;
  private final PeerMeter meter;
  private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  /** The checksums of the files that were read completely, in order. */
  private final List<Integer> crcs = new ArrayList<>();

  private SnapshotManifest manifest;
  private RateLimiter pace;
  private long deadline;
  private long mostHeld = -1;
  private boolean progress;

  /**
   * @param connect opens a connection, which is closed with its stream
   */
  SnapshotSender(
      Supplier<ManagedChannel> connect,
      Supplier<Hello> hello,
      InstallSnapshot message,
      Path directory,
      FileCheck check,
      Limits limits,
      PeerMeter meter) {
    this.meter = meter;
    this.connect = connect;
    this.hello = hello;
    this.message = message;
    this.directory = directory;
    this.check = check;
    this.limits = limits;
  }

  /**
   * Sends the snapshot. An interrupt ends this at once, at the latest after the current chunk.
   *
   * @throws IOException if the member did not confirm within the limits that it has everything
   * @throws StoreException if a file fails its {@link FileCheck}
   */
  void send() throws IOException, InterruptedException {
    manifest = SnapshotManifest.of(directory);
    LOG.infof("snapshot to %016x begins, with %d MiB", message.to(), manifest.bytes() >> 20);
    long begin = System.nanoTime();
    pace = new RateLimiter(limits.bytesPerSecond, begin);
    double seconds = manifest.bytes() / Math.min(SLOWEST, limits.bytesPerSecond / 2.0);
    deadline =
        begin
            + TimeUnit.MILLISECONDS.toNanos(limits.graceMillis)
            + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    int futile = 0;
    while (true) {
      IOException failure;
      try {
        progress = false;
        stream();
        return;
      } catch (RefusedException e) {
        throw e;
      } catch (IOException e) {
        failure = e;
      }
      futile = progress ? 1 : futile + 1;
      long backoff =
          Math.min(limits.maxBackoffMillis, limits.backoffMillis << Math.min(futile - 1, 20));
      backoff = backoff / 2 + ThreadLocalRandom.current().nextLong(backoff / 2 + 1);
      if (futile >= limits.tries
          || System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoff) > deadline) {
        throw new IOException("given up, at last because " + failure.getMessage(), failure);
      }
      LOG.infof("snapshot to %016x broken off: %s", message.to(), failure.getMessage());
      Thread.sleep(backoff);
    }
  }

  private void stream() throws IOException, InterruptedException {
    var channel = connect.get();
    try {
      var stream =
          SnapshotStream.open(channel, TimeUnit.MILLISECONDS.toNanos(limits.patienceMillis));
      stream.put(SnapshotPart.newBuilder().setHead(head()).build());
      var first = stream.answer();
      if (first.hasReceived()) {
        return;
      }
      sendRest(stream, first.getHeld());
      if (!stream.answer().hasReceived()) {
        throw new RefusedException("the member answers what was not asked", null);
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private SnapshotHead head() {
    return SnapshotHead.newBuilder()
        .setHello(hello.get())
        .setMessage(MessageCodec.encode(MessageCodec.MIN_VERSION, List.of(new Consensus(message))))
        .setId(id)
        .addAllFiles(manifest.files())
        .build();
  }

  private void sendRest(SnapshotStream stream, SnapshotHeld held)
      throws IOException, InterruptedException {
    int count = manifest.files().size();
    if (held.getFiles() < 0 || held.getFiles() > count || held.getBytes() < 0) {
      throw new RefusedException("the member holds more files than there are", null);
    }
    long holds = held.getBytes();
    for (int i = 0; i < held.getFiles(); i++) {
      holds += manifest.files().get(i).getSize();
      if (i == crcs.size()) {
        sendFile(null, i, manifest.files().get(i).getSize(), null);
      }
    }
    progress = holds > mostHeld;
    mostHeld = Math.max(mostHeld, holds);
    if (holds > 0) {
      LOG.infof(
          "snapshot to %016x goes on at %d of %d MiB",
          message.to(), holds >> 20, manifest.bytes() >> 20);
    }
    for (int i = held.getFiles(); i < count; i++) {
      boolean first = i == held.getFiles();
      sendFile(stream, i, first ? held.getBytes() : 0, first ? held.getCrc32C() : null);
    }
    var end = SnapshotEnd.newBuilder().setCrc32C(manifest.crc(crcs));
    stream.put(SnapshotPart.newBuilder().setEnd(end).build());
  }

  /**
   * Sends a file, or the part of it that the member does not have.
   *
   * @param stream null to only read the file and compute its checksum
   * @param from number of bytes that the member has
   * @param heldCrc checksum of these bytes at the member. If it does not match, the whole file is
   *     sent. Null if there is nothing to compare.
   */
  private void sendFile(SnapshotStream stream, int number, long from, Integer heldCrc)
      throws IOException, InterruptedException {
    var file = directory.resolve(manifest.files().get(number).getName());
    var crc = new CRC32C();
    long at = 0;
    try (var in = Files.newInputStream(file)) {
      while (at < from) {
        at += read(in, (int) Math.min(CHUNK_BYTES, from - at), crc).length;
      }
    }
    boolean asHeld = heldCrc == null || heldCrc == (int) crc.getValue();
    if (stream != null) {
      at = asHeld ? at : 0;
      crc = asHeld ? crc : new CRC32C();
      sendFrom(stream, number, file, at, crc);
    }
    if (number == crcs.size()) {
      crcs.add((int) crc.getValue());
    }
  }

  private void sendFrom(SnapshotStream stream, int number, Path file, long from, CRC32C crc)
      throws IOException, InterruptedException {
    long size = manifest.files().get(number).getSize();
    check.verify(file);
    long at = from;
    try (var in = Files.newInputStream(file)) {
      in.skipNBytes(from);
      while (at < size) {
        var bytes = read(in, (int) Math.min(CHUNK_BYTES, size - at), crc);
        var chunkCrc = new CRC32C();
        chunkCrc.update(bytes);
        hold(bytes.length);
        var chunk =
            FileChunk.newBuilder()
                .setFile(number)
                .setOffset(at)
                .setData(UnsafeByteOperations.unsafeWrap(bytes))
                .setCrc32C((int) chunkCrc.getValue());
        stream.put(SnapshotPart.newBuilder().setChunk(chunk).build());
        meter.sent(bytes.length);
        at += bytes.length;
      }
    }
    var end = FileEnd.newBuilder().setFile(number).setCrc32C((int) crc.getValue());
    stream.put(SnapshotPart.newBuilder().setFileEnd(end).build());
  }

  private static byte[] read(InputStream in, int length, CRC32C crc)
      throws IOException, InterruptedException {
    // Neither the file nor a stream that is ready notices an interrupt.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    var bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new RefusedException("a file of the snapshot has become shorter", null);
    }
    crc.update(bytes);
    return bytes;
  }

  /** Waits as long as the rate requires. Gives up if the time for the whole transfer is over. */
  private void hold(int bytes) throws IOException, InterruptedException {
    long now = System.nanoTime();
    if (now > deadline) {
      throw new RefusedException("the network or a disk is too slow", null);
    }
    TimeUnit.NANOSECONDS.sleep(pace.take(bytes, now));
  }
}
