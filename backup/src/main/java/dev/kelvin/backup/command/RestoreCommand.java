package dev.kelvin.backup.command;

import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.RestoredStore;
import dev.kelvin.backup.restore.StoreCursor;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.backup.writer.Cluster;
import dev.kelvin.cli.Moment;
import dev.kelvin.cli.PrefixRestore;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.store.snapshot.RevisionBump;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The command {@code restore}: into a snapshot file, or a prefix into the running cluster. */
@NullMarked
final class RestoreCommand {
  private static final String OUTPUT = "--output";
  private static final String BUMP = "--bump-revision";

  record Restored(String timeline, long revision, Instant time, @Nullable Long bumpedRevision) {}

  private final Context context;
  private final Optional<Moment> at;

  private RestoreCommand(Context context) {
    this.context = context;
    at = context.options().text("--at").map(text -> Moment.parse("--at", text));
  }

  static int run(Context context) throws IOException {
    var command = new RestoreCommand(context);
    var file = context.options().text(OUTPUT);
    if (file.isPresent() == context.given().has("--prefix")) {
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
    var all = context.repository().timelines();
    var timeline = TimelineChoice.choose(context.select(all), at);
    try (var store = restore(timeline)) {
      var point = store.point();
      var text = "Restored %s from timeline %s to %s".formatted(point, timeline.id(), file);
      Long bumped = null;
      if (bump > 0) {
        bumped =
            bump + all.stream().mapToLong(any -> any.extent().end().revision()).max().orElseThrow();
        store.replay().bumpTo(bumped);
        text += ", as revision " + bumped;
      }
      context.session().progress("Writing " + file);
      AtomicFile.write(file, store.replay()::save);
      return context
          .output()
          .success(new Restored(timeline.id(), point.revision(), point.time(), bumped), text);
    }
  }

  private int toCluster() throws IOException {
    context.options().refuse(Stream.of(BUMP), OUTPUT);
    if (at.isEmpty()) {
      throw new UsageException(
          "--prefix needs --at TIME|REVISION; kelvin backup list shows what there is");
    }
    var prefixRestore = new PrefixRestore(context.given(), context.session());
    var timeline = timelineForCluster();
    try (var store = restore(timeline)) {
      var point = store.point();
      context.output().note("read " + point + " from timeline " + timeline.id());
      int exit =
          prefixRestore.run(
              (key, end) -> new StoreCursor(store.replay().reader(), key, end), point.revision());
      context
          .output()
          .writeResultFile(new Restored(timeline.id(), point.revision(), point.time(), null));
      return exit;
    }
  }

  /** The keys of another cluster are written only on request. */
  private Timeline timelineForCluster() throws IOException {
    var running = Timeline.idOf(new Cluster(context.session().client()).status().getClusterId());
    var id = context.options().text("--timeline").orElse(running);
    return context.select(context.repository().timelines()).stream()
        .filter(timeline -> timeline.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new BackupException(
                    Reason.NO_BACKUP,
                    "the target has only backups of other clusters; choose one with --timeline"));
  }

  private RestoredStore restore(Timeline timeline) throws IOException {
    return RestoredStore.of(
        context.repository(), timeline, at, context.session()::progress, context.output()::note);
  }
}
