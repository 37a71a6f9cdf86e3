package dev.kelvin.backup.command;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What each command works with. */
@NullMarked
record Context(Options options, Session session, Output output, Repository repository) {
  Given given() {
    return options.given();
  }

  /** Those of the timelines that {@code --timeline} allows. */
  List<Timeline> select(List<Timeline> all) throws IOException {
    if (all.isEmpty() && repository.hasDigests()) {
      throw new BackupException(
          Reason.DAMAGED,
          repository.target().url()
              + " has lost its snapshots, and has only their digests; bring them back, or empty the target");
    }
    var id = options.text("--timeline");
    var selected =
        all.stream().filter(timeline -> id.map(timeline.id()::equals).orElse(true)).toList();
    if (selected.isEmpty()) {
      var url = repository.target().url();
      throw new BackupException(
          Reason.NO_BACKUP,
          all.isEmpty()
              ? "there is no backup in " + url
              : url
                  + " has no such timeline, but "
                  + all.stream().map(Timeline::id).collect(Collectors.joining(", ")));
    }
    return selected;
  }
}
