package dev.kelvin.backup.command;

import dev.kelvin.backup.restore.BackupHistory;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.cli.history.History;
import dev.kelvin.cli.history.HistoryListing;
import dev.kelvin.cli.history.HistorySource;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The commands {@code history} and {@code diff}, which ask a backup as their namesakes ask a
 * cluster.
 */
@NullMarked
final class HistoryCommands {
  private HistoryCommands() {}

  static int history(Context context) throws IOException {
    var parameters = context.given().parameters();
    return new HistoryListing(
            context.given(), parameters.subList(1, parameters.size()), context.session())
        .run(opener(context, false));
  }

  static int diff(Context context) throws IOException {
    return History.diff(context.given(), context.session(), opener(context, true));
  }

  /**
   * @param needsBeginning whether the timeline must have the first moment, and need not be the last
   */
  private static HistorySource.Opener opener(Context context, boolean needsBeginning) {
    return (prefix, from, to) -> {
      var repository = context.repository();
      var all = context.select(repository.timelines());
      var timeline = new TimelineChoice(repository, all).choose(needsBeginning ? from : to);
      var history =
          BackupHistory.open(repository, timeline, prefix, from, to, context.session()::progress);
      context.output().note("read " + history.span() + " from timeline " + timeline.id());
      var others = all.stream().filter(other -> !other.id().equals(timeline.id())).toList();
      if (!others.isEmpty()) {
        context
            .output()
            .note(
                "--timeline reads the changes of other clusters: "
                    + TimelineChoice.describe(others));
      }
      return history;
    };
  }
}
