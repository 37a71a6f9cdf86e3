package dev.kelvin.backup.command;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.SnapshotSummary;
import dev.kelvin.backup.repository.TargetSettings.Memory;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.backup.writer.BackupWriter;
import dev.kelvin.backup.writer.Cluster;
import dev.kelvin.backup.writer.SnapshotSaver;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The commands {@code save} and {@code run}. */
@NullMarked
final class WriteCommands {
  private WriteCommands() {}

  static int save(Context context) throws IOException {
    var repository = context.repository();
    var settings = context.options().settings();
    try (var cluster = new Cluster(context.session().client())) {
      var verdict = RecordWatch.of(repository).look(cluster.site());
      verdict.warning().map(Condition::message).ifPresent(context.output()::note);
      var status = cluster.status();
      if (status.getStandby().getRole() != ClusterRole.PRIMARY) {
        throw new BackupException(
            Reason.CLUSTER_REFUSED,
            "this cluster is no primary, and only the primary writes to the backup; kelvin snapshot save writes a file");
      }
      // The listing also names a fault of the target better than a large upload would.
      var timeline = repository.timeline(Timeline.idOf(status.getClusterId()));
      cluster.requireNotBehind(timeline);
      settings.chooseRecipients(repository, context.output()::note);
      var snapshot =
          new SnapshotSaver(repository, cluster, context.output()::note)
              .save(timeline, DigestObject.Occasion.SINGLE, context.session()::progress)
              .snapshot();
      var others =
          new TimelineChoice(repository, repository.timelines()).unrelatedTo(timeline.id());
      if (timeline.objects().isEmpty() && !others.isEmpty()) {
        context
            .output()
            .note(
                "the target also has backups of other clusters, so a restore needs --timeline: "
                    + TimelineChoice.describe(others));
      }
      var unasked = others.isEmpty() ? Memory.WHAT_IS_NEW : Memory.NOTHING;
      settings.remember(
          repository,
          context.given().flag("--remember") ? Memory.ALL : unasked,
          context.output()::note);
      return context
          .output()
          .success(
              SnapshotSummary.of(snapshot),
              "Saved %s in timeline %s, %s, %s"
                  .formatted(
                      snapshot.extent().end(),
                      snapshot.timeline(),
                      Bytes.size(snapshot.bytes()),
                      snapshot.encrypted() ? "encrypted" : "not encrypted"));
    }
  }

  static int run(Context context) {
    var session = context.session();
    var writer =
        new BackupWriter(
            context.repository(),
            context.options().policy(),
            () -> session.newClient(context.given()),
            session::say);
    context.options().listenAddress().ifPresent(writer::listen);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  writer.stop();
                  context.repository().work().close();
                  // The exit code would be that of the signal.
                  Runtime.getRuntime().halt(Exit.OK);
                }));
    writer.run();
    return Exit.OK;
  }
}
