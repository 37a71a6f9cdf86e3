package dev.kelvin.backup.restore;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Span;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.history.HistorySource;
import dev.kelvin.cli.history.KeySource;
import dev.kelvin.cli.history.Moment;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The past of a prefix in a backup. It has all changes after a snapshot, whatever was compacted.
 */
@NullMarked
public final class BackupHistory implements HistorySource {
  private final RestoredStore store;
  private final Reader reader;
  private final Span span;

  private BackupHistory(RestoredStore store, Point first) {
    this.store = store;
    reader = store.replay().reader();
    span = new Span(first, store.point());
  }

  /**
   * Reads the unbroken stretch of a timeline that has {@code to}, or else the last one. It begins
   * with the last snapshot before {@code from}, or else with the first.
   */
  public static BackupHistory open(
      Repository repository,
      Timeline timeline,
      ByteString prefix,
      Optional<Moment> from,
      Optional<Moment> to,
      Consumer<String> progress)
      throws IOException {
    var windows = timeline.windows();
    if (windows.isEmpty()) {
      throw new BackupException(Reason.DAMAGED, "timeline " + timeline.id() + " has no snapshot");
    }
    var window = lastOrFirst(windows, each -> to.map(each.span()::beginsBy).orElse(true));
    var snapshot =
        lastOrFirst(
            timeline.snapshots(window),
            each -> from.filter(moment -> isBy(each.extent().end(), moment)).isPresent());
    RestoredStore store = null;
    try {
      store = RestoredStore.open(repository, timeline, snapshot, progress);
      var chain = new Chain(repository, timeline);
      boolean whole =
          store.followHistory(
              chain,
              prefix,
              window.extent().through(),
              point -> to.filter(moment -> !isBy(point, moment)).isPresent());
      if (!whole) {
        throw chain.faults().stream()
            .findFirst()
            .orElse(
                new BackupException(Reason.DAMAGED, "changes are missing after " + store.point()));
      }
      var history = new BackupHistory(store, snapshot.extent().end());
      store = null;
      return history;
    } catch (BadSnapshotFileException | MismatchException e) {
      throw new BackupException(
          Reason.DAMAGED, "from %s on: %s".formatted(snapshot.name(), e.getMessage()));
    } finally {
      if (store != null) {
        store.close();
      }
    }
  }

  private static <T> T lastOrFirst(List<T> all, Predicate<T> fits) {
    return all.reversed().stream().filter(fits).findFirst().orElse(all.getFirst());
  }

  private static boolean isBy(Point point, Moment moment) {
    return new Span(point, point).beginsBy(moment);
  }

  /** From the snapshot to the last change that was read. */
  public Span span() {
    return span;
  }

  @Override
  public long revision() {
    return reader.revision();
  }

  @Override
  public long revisionAt(Moment moment) {
    return switch (moment) {
      case Moment.Time(Instant time) ->
          ask(Mark.class, past -> past.revisionAt(time.toEpochMilli())).getPosition().getRevision();
      case Moment.Revision(long revision) -> {
        if (revision > revision()) {
          throw notCovered(revision);
        }
        yield revision;
      }
    };
  }

  private BackupException notCovered(long revision) {
    return new BackupException(
        Reason.NOT_COVERED,
        "revision %d is not in this part of the backup: %s".formatted(revision, span));
  }

  @Override
  public KeySource keys(long revision) {
    if (revision < reader.compactRevision()) {
      throw notCovered(revision);
    }
    return (key, end) -> new StoreCursor(reader, key, end, revision);
  }

  @Override
  public VersionsResponse versions(VersionsRequest request) {
    return ask(VersionsResponse.class, past -> past.versions(request));
  }

  @Override
  public Optional<EventsResponse> events(EventsRequest request) {
    return Optional.of(ask(EventsResponse.class, past -> past.events(request)));
  }

  private <A> A ask(Class<A> type, Function<Past, Outcome> question) {
    var outcome = reader.history(question);
    if (outcome instanceof Outcome.Failed(var error)) {
      throw new ServerException(error.code(), error.text());
    }
    return type.cast(((Outcome.Done) outcome).response());
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
