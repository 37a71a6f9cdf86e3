package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Backup;
import dev.kelvin.operator.crd.BackupTarget;
import dev.kelvin.operator.crd.FromBackup;
import dev.kelvin.operator.crd.KvBackup;
import dev.kelvin.operator.facts.Task;
import io.fabric8.kubernetes.api.model.PodAffinityBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds what runs {@code kelvin backup}. */
@NullMarked
public final class BackupTasks {
  private static final String DIRECTORY = "/var/lib/kelvin-backup";
  static final String IDENTITY = "identity";

  /** Kubernetes copies this file into the status of the pod. */
  static final String RESULT = "/dev/termination-log";

  /** The longest time that the command line gives a connection attempt. */
  private static final int ATTEMPT_SECONDS = 5;

  private BackupTasks() {}

  public static TaskObject writer(TaskBuilder builder, Backup backup) {
    var writer =
        builder.deployment(
            Task.BACKUP,
            writing("run", backup)
                .option("schedule", backup.schedule())
                .option("time-zone", backup.timeZone())
                .option("retention", backup.retention())
                .option("continuous", backup.continuous())
                .option("test-schedule", backup.testSchedule())
                .option("timeout", timeout(builder))
                .file(IDENTITY, backup.identitySecretName(), IDENTITY)
                .option("listen", "0.0.0.0:" + Names.HTTP_PORT)
                // When the namespace is deleted, the nodes take writes for that long.
                .stopAfter(Workload.FAREWELL_SECONDS));
    return new TaskObject(
        writer.object(), writer.missing().or(() -> WriterSettings.mistake(backup)));
  }

  /** With a certificate from the spec, each pod is an endpoint, and gets its share of the time. */
  static @Nullable String timeout(TaskBuilder builder) {
    var effective = Effective.of(builder.cluster());
    return effective
        .certificate()
        .map(_ -> ATTEMPT_SECONDS * effective.replicas() + "s")
        .orElse(null);
  }

  /** The Job that takes the snapshot of a KvBackup, and ends with it. */
  public static Job save(TaskBuilder builder, Backup backup, KvBackup request) {
    var job =
        (Job)
            snapshot(
                    builder,
                    backup,
                    "kvbackup-" + request.getMetadata().getUid(),
                    TaskBuilder.OnFailure.STOP)
                .object();
    job.getMetadata().setOwnerReferences(new ArrayList<>());
    job.addOwnerReference(request);
    return job;
  }

  /** The Job that takes the last snapshot before a hibernation. It tries until it succeeds. */
  public static TaskObject last(TaskBuilder builder, Backup backup) {
    var job =
        snapshot(
            builder, backup, builder.names().task(Task.HIBERNATE), TaskBuilder.OnFailure.REPEAT);
    // The Job of an earlier hibernation must not count for this one.
    job.object()
        .getMetadata()
        .getAnnotations()
        .merge(
            Names.CHILDREN, "-" + builder.cluster().getMetadata().getGeneration(), String::concat);
    return job;
  }

  private static TaskObject snapshot(
      TaskBuilder builder, Backup backup, String name, TaskBuilder.OnFailure onFailure) {
    var job =
        builder.job(name, "save", writing("save", backup).option("result-file", RESULT), onFailure);
    if (backup.target().claimName() != null) {
      // Most volumes can be mounted on only one machine at a time.
      ((Job) job.object())
          .getSpec()
          .getTemplate()
          .getSpec()
          .getAffinity()
          .setPodAffinity(
              new PodAffinityBuilder()
                  .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                  .withTopologyKey("kubernetes.io/hostname")
                  .withNewLabelSelector()
                  .withMatchLabels(builder.labels(Task.BACKUP.word()))
                  .endLabelSelector()
                  .endRequiredDuringSchedulingIgnoredDuringExecution()
                  .build());
    }
    return job;
  }

  static TaskCommand restore(Effective effective, FromBackup from) {
    return command("restore", Objects.requireNonNull(from.target()))
        // The member starts afterwards, so the pod's limit is no higher for this.
        .memory(MemoryBudget.limitBytes(effective).orElse(MemberResources.LARGEST_USEFUL_BYTES))
        .option("at", from.at())
        .option("timeline", from.timeline())
        .option("optional", from.mayStartEmpty() ? true : null)
        .file(IDENTITY, from.identitySecretName(), IDENTITY)
        .emptyDirectory(Names.SNAPSHOT, Names.SNAPSHOT_PATH)
        .option("output", Names.RESTORED_PATH)
        // Kubernetes can run an init container again.
        .option("overwrite", true)
        .option("once", (from.pinned() && effective.restoresOwnBackups()) ? true : null)
        .option("copy", effective.restoresOwnBackups() ? null : true)
        .option("result-file", RESULT);
  }

  /** Which Secret a restore lacks, in words. */
  public static Optional<String> missing(TaskBuilder builder, FromBackup from) {
    return builder.missing(restore(Effective.of(builder.cluster()), from));
  }

  private static TaskCommand writing(String verb, Backup backup) {
    var recipients = backup.recipients();
    return command(verb, backup.target())
        .option("recipient", recipients == null ? null : String.join(",", recipients));
  }

  private static TaskCommand command(String verb, BackupTarget target) {
    return command("backup", verb, target);
  }

  static TaskCommand command(String group, String verb, BackupTarget target) {
    var claim = target.claimName();
    if (claim != null) {
      return new TaskCommand(group, verb, "file://" + DIRECTORY)
          .claim("kelvin-backup", claim, DIRECTORY);
    }
    return new TaskCommand(group, verb, Objects.requireNonNull(target.url()))
        .option("s3-endpoint", target.endpoint())
        .option("s3-region", target.region())
        .option("s3-path-style", target.pathStyle())
        .file("s3-cacert", target.caSecretName(), "ca.crt")
        .variables(target.secretName(), "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
  }
}
