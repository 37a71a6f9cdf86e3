package dev.kelvin.backup.standby;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Comparison;
import dev.kelvin.backup.restore.MismatchException;
import dev.kelvin.client.Client;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.DigestRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.store.model.JournalPositions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a standby with the digests of its primary, on a thread of its own. A digest arrives
 * after its changes, so the standby reads the keys of an earlier revision.
 */
@NullMarked
final class DigestCheck {
  private final Repository repository;
  private final Supplier<Client> clients;
  private final Consumer<String> log;
  private Optional<CompletableFuture<Progress>> running = Optional.empty();

  DigestCheck(Repository repository, Supplier<Client> clients, Consumer<String> log) {
    this.repository = repository;
    this.clients = clients;
    this.log = log;
  }

  /** Returns what a comparison has found since the last call, or begins the next one. */
  Optional<Progress> step(Timeline timeline, Standing standby) {
    if (running.isPresent()) {
      var ended = running.filter(Future::isDone);
      running = running.filter(_ -> ended.isEmpty());
      return ended
          .filter(check -> !check.isCompletedExceptionally())
          .map(Future::resultNow)
          .filter(found -> found.getTimelineId() == standby.timelineId());
    }
    var progress = standby.progress();
    var checked =
        JournalPositions.of(progress.getCheckedRevision(), progress.getCheckedSequence(), 0);
    running =
        timeline.digests().stream()
            .filter(digest -> isBefore(checked, digest.mark().getPosition()))
            .filter(digest -> !isBefore(standby.position(), digest.mark().getPosition()))
            .findFirst()
            .map(
                digest ->
                    CompletableFuture.supplyAsync(
                        () -> check(digest), Thread.ofPlatform().daemon().name("digest")::start));
    return Optional.empty();
  }

  /** Ignores a comparison that is under way, because the standby gets other data. */
  void forget() {
    running = Optional.empty();
  }

  /** A failure of the target or the cluster ends it with an exception, and it is repeated. */
  private Progress check(DigestObject digest) {
    var position = digest.mark().getPosition();
    var result =
        Progress.newBuilder()
            .setTimelineId(Timeline.numberOf(digest.timeline()))
            .setCheckedRevision(position.getRevision())
            .setCheckedSequence(position.getSequence());
    try (var client = clients.get()) {
      var primary = repository.readDigest(digest);
      if (primary.hasDigest() && primary.getClusterId() == result.getTimelineId()) {
        compare(client, primary);
        log.accept("the standby equals the primary's digest of revision " + position.getRevision());
        result.setMatchedRevision(position.getRevision());
      }
    } catch (MismatchException e) {
      log.accept(String.valueOf(e.getMessage()));
      result.setDifferingRevision(position.getRevision());
    } catch (BackupException e) {
      e.rethrowUnless(Reason.DAMAGED, Reason.WRONG_IDENTITY, Reason.NOT_COVERED);
      log.accept("a digest is not compared: " + e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result.build();
  }

  /** Leases, users and tenants have no history, so they count only if they cannot have changed. */
  private static void compare(Client client, HistoryStatus primary) throws IOException {
    var position = primary.getNow().getPosition();
    var own = digest(client, position.getRevision());
    var then = own.toBuilder().setNow(primary.getNow());
    var expected = primary.getDigest();
    if (!own.getNow().getPosition().equals(position)) {
      then.getDigestBuilder().setLeases(expected.getLeases());
    }
    if (own.getStandby().getUsersSequence() > position.getSequence()
        || own.getStandby().getRole() == ClusterRole.PRIMARY) {
      then.getDigestBuilder().setUsers(expected.getUsers()).setTenants(expected.getTenants());
    }
    Comparison.require("the standby", then.build(), "the primary", primary);
  }

  private static HistoryStatus digest(Client client, long revision) throws IOException {
    // Unlike a call, this has no time limit while the member reads its store.
    var request = DigestRequest.newBuilder().setKeysRevision(revision).build();
    try (var exchange = client.open(HistoryMethods.DIGEST, request, true)) {
      return Objects.requireNonNull(exchange.next());
    } catch (ServerException e) {
      if (ApiError.CHANGES_GONE.text().equals(e.getMessage())) {
        throw new BackupException(
            Reason.NOT_COVERED, "the standby no longer has the keys of revision " + revision);
      }
      throw e;
    }
  }
}
