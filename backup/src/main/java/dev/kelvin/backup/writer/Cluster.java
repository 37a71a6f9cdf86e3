package dev.kelvin.backup.writer;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.Client;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.DigestRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.NativeSnapshotRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.history.SnapshotPart;
import dev.kelvin.store.snapshot.SnapshotFile;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The calls that a backup makes to a cluster. Not thread-safe. */
@NullMarked
public final class Cluster implements AutoCloseable {
  private static final int SNAPSHOT_TRIES = 5;

  private final Client client;
  private long snapshotsReceived;
  private long processId;

  public Cluster(Client client) {
    this.client = client;
  }

  static boolean says(ServerException refusal, ApiError error) {
    return error.text().equals(refusal.getMessage());
  }

  /** Whether the cluster cannot give the changes after the position that a call has named. */
  static boolean lacksPosition(ServerException refusal) {
    return says(refusal, ApiError.CHANGES_GONE) || says(refusal, ApiError.FUTURE_REVISION);
  }

  public HistoryStatus status() {
    return client.call(HistoryMethods.STATUS, HistoryStatusRequest.getDefaultInstance());
  }

  /**
   * Refuses a cluster that was started from old copies of its disks. It has the same ID, and
   * another future.
   */
  public void requireNotBehind(Timeline timeline) {
    var status = status();
    if (timeline.objects().isEmpty()) {
      return;
    }
    var now = status.getNow().getPosition();
    var end = timeline.extent();
    long markMillis = status.getLastMarkTimeMillis();
    if (isBefore(now, end.through())
        || (now.equals(end.through()) && Continuity.isAfter(markMillis, end))) {
      throw new BackupException(
          Reason.FAILED,
          "the cluster is at revision %d, behind its backup at %s; if it was set back, give it another target"
              .formatted(now.getRevision(), end.end()));
    }
  }

  Optional<HistoryStatus> digest() throws IOException {
    // Unlike a call, this has no time limit while the node reads its store.
    try (var exchange =
        client.open(HistoryMethods.DIGEST, DigestRequest.getDefaultInstance(), true)) {
      return Optional.ofNullable(exchange.next());
    }
  }

  /** Returns the last mark by a time; empty if the cluster has none that early. */
  Optional<Mark> markBy(long timeMillis) {
    try {
      var request = RevisionAtRequest.newBuilder().setTimeMillis(timeMillis).build();
      return Optional.of(client.call(HistoryMethods.REVISION_AT, request));
    } catch (ServerException e) {
      if (e.code() == ApiError.COMPACTED.code()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  public Site site() {
    return Site.of(client);
  }

  public Standing standing() {
    return Standing.of(client);
  }

  JournalPosition hold(HoldRequest request) {
    return client.call(HistoryMethods.HOLD, request);
  }

  ChangesResponse changes(long clusterId, JournalPosition after) {
    var request =
        ChangesRequest.newBuilder().setClusterId(clusterId).setAfter(after).setProcessId(processId);
    var page = client.call(HistoryMethods.CHANGES, request.build());
    processId = page.getProcessId();
    return page;
  }

  long snapshotsReceived() {
    return snapshotsReceived;
  }

  /**
   * A snapshot in a file.
   *
   * @param receivedMillis when its first bytes came, by the clock of this machine
   */
  public record Download(HistoryStatus state, long receivedMillis) {}

  /** Fetches a snapshot that has all that was written before the call. */
  public Download download(Path file, Consumer<String> progress) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        return download(status(), file, progress);
      } catch (BackupException e) {
        if (tries == SNAPSHOT_TRIES) {
          throw e;
        }
        client.moveOn();
      }
    }
  }

  private Download download(HistoryStatus least, Path file, Consumer<String> progress)
      throws IOException {
    HistoryStatus state = null;
    long receivedMillis = 0;
    progress.accept("Waiting while the member reads all keys for its digest");
    try (var out = Files.newOutputStream(file);
        var exchange =
            client.open(
                HistoryMethods.SNAPSHOT,
                NativeSnapshotRequest.newBuilder().setDigest(true).build(),
                true)) {
      for (var part = next(exchange); part != null; part = next(exchange)) {
        receivedMillis = receivedMillis == 0 ? System.currentTimeMillis() : receivedMillis;
        if (part.hasStatus()) {
          state = part.getStatus();
        }
        part.getBlob().writeTo(out);
        progress.accept(
            "Receiving the snapshot: " + Bytes.size(part.getRemainingBytes()) + " left");
      }
    }
    snapshotsReceived++;
    progress.accept("Checking the snapshot");
    SnapshotFile.check(file);
    if (state == null) {
      throw noSnapshot("has sent no status with it");
    }
    if (isBefore(state.getNow().getPosition(), least.getNow().getPosition())) {
      throw noSnapshot("is behind the leader");
    }
    return new Download(state.toBuilder().setGuard(least.getGuard()).build(), receivedMillis);
  }

  private @Nullable SnapshotPart next(Exchange<?, SnapshotPart> exchange) {
    try {
      return exchange.next();
    } catch (IOException e) {
      throw noSnapshot(FileErrors.reason(e));
    } catch (ServerException e) {
      throw switch (e.code()) {
        case ServerException.UNAVAILABLE,
            ServerException.DATA_LOSS,
            ServerException.RESOURCE_EXHAUSTED ->
            noSnapshot("says: " + e.getMessage());
        default -> e;
      };
    }
  }

  private BackupException noSnapshot(String why) {
    return new BackupException(
        Reason.CLUSTER_UNREACHABLE, "cannot get a snapshot: " + client.endpoint() + " " + why);
  }

  @Override
  public void close() {
    client.close();
  }
}
