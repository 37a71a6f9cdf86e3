package dev.kelvin.backup.command;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Records;
import dev.kelvin.backup.primary.Succession;
import dev.kelvin.backup.repository.Losses;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Guards;
import dev.kelvin.backup.restore.Restore;
import dev.kelvin.backup.restore.RestoredStore;
import dev.kelvin.backup.restore.StoreCursor;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.backup.writer.Cluster;
import dev.kelvin.cli.history.Moment;
import dev.kelvin.cli.history.PrefixRestore;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.store.snapshot.RevisionBump;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The command {@code restore}: into a snapshot file, or a prefix into the running cluster. */
@NullMarked
final class RestoreCommand {
  private static final String OUTPUT = "--output";
  private static final String BUMP = "--bump-revision";
  private static final String OPTIONAL = "--optional";
  private static final String OVERWRITE = "--overwrite";
  private static final String ONCE = "--once";
  private static final String COPY = "--copy";

  record Restored(
      String timeline,
      long revision,
      Instant time,
      @Nullable Long bumpedRevision,
      @Nullable Long comparedRevision,
      @Nullable String role) {}

  private final Context context;
  private final Optional<Moment> at;

  private RestoreCommand(Context context) {
    this.context = context;
    at = context.options().text("--at").map(text -> Moment.parse("--at", text));
  }

  static int run(Context context) throws IOException {
    var command = new RestoreCommand(context);
    var file = context.options().text(OUTPUT);
    if (file.isPresent() == Stream.of("--prefix", "--all").anyMatch(context.given()::has)) {
      throw new UsageException(
          "give either --output FILE for a new cluster, or --prefix PREFIX for the running one");
    }
    return file.isPresent() ? command.toFile(Path.of(file.get())) : command.toCluster();
  }

  private int toFile(Path file) throws IOException {
    context.options().refuse(PrefixRestore.OPTIONS.stream().map(Option::name), "--prefix");
    long bump = context.given().number(BUMP);
    if (bump > RevisionBump.MAX) {
      throw new UsageException(BUMP + ": must be at most " + RevisionBump.MAX);
    }
    if ((Files.exists(file) && !Files.isRegularFile(file))
        || !Files.isWritable(file.resolveSibling("."))) {
      throw new UsageException(OUTPUT + ": must be a file in a writable directory, got " + file);
    }
    var identity = context.options().text("--identity");
    if (identity.isPresent()
        && Files.exists(file)
        && Files.isSameFile(file, Path.of(identity.get()))) {
      throw new UsageException(OUTPUT + ": would replace the secret key " + file);
    }
    if (Files.exists(file) && !context.options().flag(OVERWRITE, "KELVIN_RESTORE_OVERWRITE")) {
      throw new UsageException(
          "%s: %s exists; name another file, or add %s".formatted(OUTPUT, file, OVERWRITE));
    }
    if (context.given().flag(OPTIONAL) && !context.repository().hasTimelineFiles()) {
      var near = context.repository().anyObjectName();
      if (near.isPresent()) {
        throw new UsageException(
            "%s has no backup of its own, but it has %s; name the directory or prefix that has the folders of the timelines"
                .formatted(context.repository().target().url(), near.get()));
      }
      var none = "there is no backup in " + context.repository().target().url();
      return context.output().success(new Condition(Reason.NO_BACKUP, none), none);
    }
    var all = context.repository().timelines();
    boolean copy = bump > 0 || context.options().flag(COPY, "KELVIN_RESTORE_COPY");
    var records = records(copy);
    var timeline = choose(context.select(all), records);
    try (var store = restore(timeline)) {
      var point = store.point();
      if (context.options().flag(ONCE, "KELVIN_RESTORE_ONCE")) {
        requireFirst(all, timeline, point);
      }
      var text = "Restored %s from timeline %s to %s".formatted(point, timeline.id(), file);
      long highest =
          all.stream().mapToLong(any -> any.extent().end().revision()).max().orElseThrow();
      Long bumped = null;
      if (bump > 0) {
        bumped = bump + highest;

        text += ", as revision " + bumped;
      }
      var others =
          all.stream()
              .map(Timeline::id)
              .filter(id -> !id.equals(timeline.id()))
              .map(Timeline::numberOf)
              .toList();
      var provenance = Provenance.newBuilder().addAllClusterIds(others).setHighestRevision(highest);
      var original = store.replay().reader().journal().getStandby();
      var primary = records.flatMap(read -> read.primaryOfRestore(original)).filter(_ -> !copy);
      if (primary.isPresent()) {
        var reached = store.replay().reached();
        boolean chosen = at.isPresent() || context.given().has("--timeline");
        var role =
            Succession.roleOfRestore(
                primary.get(), original, Timeline.numberOf(timeline.id()), reached, chosen);
        role.getProgressBuilder().setCompleteMillis(point.time().toEpochMilli());
        provenance.setRole(role).setSequence(reached.getSequence());
        context
            .output()
            .note(
                "this destination has had a standby, so a cluster from this file takes no writes; kelvin standby promote --force then makes it the primary, and kelvin standby follow a standby. For a cluster of its own, restore with "
                    + COPY);
      }
      store.save(file, bumped == null ? 0 : bumped, provenance.build());
      var word = primary.map(_ -> provenance.getRole().getRole().name().toLowerCase(Locale.ROOT));
      return context.output().success(result(timeline, point, store, bumped, word), text);
    }
  }

  /** A copy can do without them. */
  private Optional<Succession> records(boolean copy) throws IOException {
    try {
      return Optional.of(new Records(context.repository()).read());
    } catch (BackupException e) {
      if (copy && e.reason() == Reason.DAMAGED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The newest state is that of the primary. */
  private Timeline choose(List<Timeline> timelines, Optional<Succession> records)
      throws IOException {
    var ofPrimary =
        records.flatMap(read -> read.all().reversed().stream().findFirst()).stream()
            .filter(_ -> at.isEmpty())
            .map(record -> Timeline.idOf(record.getTimelineId()))
            .flatMap(id -> timelines.stream().filter(timeline -> timeline.id().equals(id)))
            .findFirst();
    return ofPrimary.isPresent()
        ? ofPrimary.get()
        : new TimelineChoice(context.repository(), timelines).choose(at);
  }

  /** A request that was left in a manifest must not undo what its first restore has begun. */
  private void requireFirst(List<Timeline> all, Timeline timeline, Point point) throws IOException {
    var earlier =
        new TimelineChoice(context.repository(), all).restoredFrom(timeline, point.revision());
    if (!earlier.isEmpty()) {
      throw new BackupException(
          Reason.AMBIGUOUS_TIMELINE,
          "revision %d was restored before, and has gone on as %s; for the newest state, leave out --at and --timeline; to go back once more, leave out %s"
              .formatted(point.revision(), TimelineChoice.describe(earlier), ONCE));
    }
  }

  /** An earlier state must not pass for the newest one. */
  private static void requireEnd(Timeline timeline) {
    var lost =
        new Losses(timeline)
            .lostSnapshots().stream()
                .filter(
                    digest -> isBefore(timeline.extent().through(), digest.mark().getPosition()))
                .toList();
    if (!lost.isEmpty()) {
      var end = timeline.extent().end();
      throw new BackupException(
          Reason.NOT_COVERED,
          "the newest snapshot, at %s, is missing; bring it back, or restore %s with --at %d"
              .formatted(lost.getLast().point(), end, end.revision()));
    }
  }

  private static Restored result(
      Timeline timeline,
      Point point,
      RestoredStore store,
      @Nullable Long bumped,
      Optional<String> role) {
    return new Restored(
        timeline.id(),
        point.revision(),
        point.time(),
        bumped,
        store.comparedRevision().orElse(null),
        role.orElse(null));
  }

  private int toCluster() throws IOException {
    context.options().refuse(Stream.of(BUMP, OPTIONAL, OVERWRITE, ONCE, COPY), OUTPUT);
    if (at.isEmpty()) {
      throw new UsageException(
          "--prefix needs --at TIME|REVISION; kelvin backup list shows what there is");
    }
    var prefixRestore = new PrefixRestore(context.given(), context.session());
    var all = context.select(context.repository().timelines());
    var running = new Cluster(context.session().client()).status();
    var timeline = timelineForCluster(all, Timeline.idOf(running.getClusterId()));
    if (!timeline.id().equals(Timeline.idOf(running.getClusterId()))) {
      new Guards(context.repository()).require(timeline, running, false);
    }
    try (var store = restoreOrNameOthers(timeline, all)) {
      var point = store.point();
      context.output().note("read " + point + " from timeline " + timeline.id());
      int exit =
          prefixRestore.run(
              (key, end) -> new StoreCursor(store.replay().reader(), key, end, 0),
              point.revision());
      context.output().writeResultFile(result(timeline, point, store, null, Optional.empty()));
      return exit;
    }
  }

  /** The keys of another cluster are written only on request. */
  private Timeline timelineForCluster(List<Timeline> all, String running) {
    var id = context.options().text("--timeline").orElse(running);
    return all.stream()
        .filter(timeline -> timeline.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new BackupException(
                    Reason.NO_BACKUP,
                    "the target has only backups of other clusters; choose one with --timeline: "
                        + TimelineChoice.describe(all)));
  }

  private RestoredStore restoreOrNameOthers(Timeline timeline, List<Timeline> all)
      throws IOException {
    try {
      return restore(timeline);
    } catch (BackupException e) {
      e.rethrowUnless(Reason.NOT_COVERED);
      var others =
          all.stream()
              .filter(other -> !other.id().equals(timeline.id()))
              .filter(other -> other.span().beginsBy(at.orElseThrow()))
              .toList();
      if (others.isEmpty()) {
        throw e;
      }
      throw new BackupException(
          Reason.NOT_COVERED,
          e.getMessage()
              + "; for the backups of an earlier cluster, add --timeline: "
              + TimelineChoice.describe(others));
    }
  }

  private RestoredStore restore(Timeline timeline) throws IOException {
    if (at.isEmpty()) {
      requireEnd(timeline);
    }
    return Restore.run(
        context.repository(), timeline, at, context.session()::progress, context.output()::note);
  }
}
