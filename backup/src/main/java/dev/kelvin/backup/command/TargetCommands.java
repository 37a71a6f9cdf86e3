package dev.kelvin.backup.command;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Retention;
import dev.kelvin.backup.repository.SnapshotSummary;
import dev.kelvin.backup.repository.Span;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Verification;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands {@code list}, {@code verify} and {@code prune}, which need no cluster. */
@NullMarked
final class TargetCommands {
  record Listing(List<Listed> timelines) {}

  record Listed(
      String timeline,
      long bytes,
      List<Span> windows,
      List<Span> gaps,
      List<SnapshotSummary> snapshots) {}

  record Verified(int objects, long bytes, boolean restored, @Nullable Long comparedRevision) {}

  record Pruned(int objects, long bytes) {}

  private TargetCommands() {}

  static int list(Context context) throws IOException {
    var all = context.repository().timelines();
    if (all.isEmpty() && !context.repository().hasDigests()) {
      return context
          .output()
          .success(
              new Listing(List.of()),
              "There is no backup in " + context.repository().target().url());
    }
    var listed =
        context.select(all).stream()
            .map(
                timeline ->
                    new Listed(
                        timeline.id(),
                        timeline.bytes(),
                        timeline.windows().stream().map(Timeline.Window::span).toList(),
                        timeline.gaps(),
                        timeline.snapshots().stream().map(SnapshotSummary::of).toList()))
            .toList();
    return context
        .output()
        .success(
            new Listing(listed),
            listed.stream()
                .flatMap(timeline -> lines(timeline).stream())
                .collect(Collectors.joining("\n")));
  }

  private static List<String> lines(Listed timeline) {
    var lines = new ArrayList<String>();
    lines.add("Timeline " + timeline.timeline() + ", " + Bytes.size(timeline.bytes()));
    for (var snapshot : timeline.snapshots()) {
      lines.add(
          "  snapshot  %s, %s%s"
              .formatted(
                  new Point(snapshot.revision(), snapshot.time()),
                  Bytes.size(snapshot.bytes()),
                  snapshot.encrypted() ? ", encrypted" : ""));
    }
    timeline.windows().stream()
        .filter(window -> !window.from().equals(window.to()))
        .forEach(window -> lines.add("  window    " + window));
    timeline.gaps().forEach(gap -> lines.add("  GAP       " + gap));
    return lines;
  }

  static int verify(Context context) throws IOException {
    var faults = new ArrayList<String>();
    int objects = 0;
    long bytes = 0;
    boolean restored = true;
    var last = new Verification(List.of(), false, Optional.empty());
    for (var timeline : context.select(context.repository().timelines())) {
      var verification =
          Verification.of(context.repository(), timeline, context.session()::progress);
      timeline
          .gaps()
          .forEach(
              gap -> context.output().note("timeline " + timeline.id() + " has a gap from " + gap));
      timeline.objects().stream()
          .filter(object -> Marks.isFuture(object.extent().mark().getTimeMillis()))
          .findFirst()
          .ifPresent(
              object ->
                  context
                      .output()
                      .note(object.name() + " is dated in the future; check the clocks"));
      faults.addAll(verification.faults());
      last = verification;
      objects += timeline.objects().size();
      bytes += timeline.bytes();
      restored &= verification.restored();
    }
    if (!faults.isEmpty()) {
      var lastFault = faults.removeLast();
      faults.forEach(context.output()::note);
      throw new BackupException(Reason.DAMAGED, lastFault);
    }
    return context
        .output()
        .success(
            new Verified(objects, bytes, restored, last.comparedRevision().orElse(null)),
            "Verified %s. %s"
                .formatted(
                    amount(objects, bytes),
                    restored
                        ? "The test restore succeeded; " + last.comparison() + "."
                        : "A test restore needs --identity."));
  }

  static int prune(Context context) throws IOException {
    var settings = context.options().settings().or(TargetSettings.read(context.repository()));
    var period =
        settings
            .retention()
            .orElseThrow(
                () ->
                    new UsageException(
                        "--retention: must be given, as 7d or 36h, because the target remembers none"));
    var retention = new Retention(context.repository(), period, settings.recipientsOrNone());
    boolean dryRun = context.given().flag("--dry-run");
    var now = Instant.now();
    var expired = new ArrayList<BackupObject>();
    for (var timeline : context.select(context.repository().timelines())) {
      context.session().progress("Pruning timeline " + timeline.id());
      expired.addAll(dryRun ? retention.expired(timeline, now) : retention.prune(timeline, now));
    }
    context.repository().target().deletionWarning().ifPresent(context.output()::note);
    long bytes = expired.stream().mapToLong(BackupObject::bytes).sum();
    return context
        .output()
        .success(
            new Pruned(expired.size(), bytes),
            (dryRun ? "Would delete " : "Deleted ") + amount(expired.size(), bytes));
  }

  private static String amount(int objects, long bytes) {
    return objects + (objects == 1 ? " object, " : " objects, ") + Bytes.size(bytes);
  }
}
