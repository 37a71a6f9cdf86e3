package dev.kelvin.backup.command;

import dev.kelvin.backup.restore.BackupHistory;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.cli.History;
import dev.kelvin.cli.HistoryListing;
import dev.kelvin.cli.HistorySource;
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
        .run(opener(context));
  }

  static int diff(Context context) throws IOException {
    return History.diff(context.given(), context.session(), opener(context));
  }

  private static HistorySource.Opener opener(Context context) {
    return (prefix, from, to) -> {
      var repository = context.repository();
      var timeline =
          new TimelineChoice(repository, context.select(repository.timelines())).choose(to);
      var history =
          BackupHistory.open(repository, timeline, prefix, from, to, context.session()::progress);
      context.output().note("read " + history.span() + " from timeline " + timeline.id());
      return history;
    };
  }
}
