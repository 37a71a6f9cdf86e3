package dev.kelvin.operator.children;

import dev.kelvin.operator.children.TaskBuilder.OnFailure;
import dev.kelvin.operator.crd.FromEtcd;
import dev.kelvin.operator.facts.Task;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Builds the tasks that run {@code kelvin migrate}. */
@NullMarked
public final class MigrationTasks {
  private MigrationTasks() {}

  public static Map<Task, TaskObject> of(TaskBuilder builder, FromEtcd from) {
    var cutover = job(builder, from, Task.CUTOVER, OnFailure.STOP);
    cutover
        .object()
        .getMetadata()
        .getAnnotations()
        .put(Names.CUTOVER, Objects.toString(from.cutover(), "0"));
    return Map.of(
        Task.FOLLOW,
        follower(builder, from),
        Task.CUTOVER,
        cutover,
        Task.ABANDON,
        job(builder, from, Task.ABANDON, OnFailure.REPEAT));
  }

  /** The schema cannot refuse a cluster that is open only because it has been so before. */
  private static TaskObject follower(TaskBuilder builder, FromEtcd from) {
    var follower = builder.deployment(Task.FOLLOW, command(builder, from, Task.FOLLOW));
    var effective = Effective.of(builder.cluster());
    boolean moreOpen =
        effective.auth().isEmpty()
            && (from.userSecretName() != null
                || (from.tlsSecretName() != null && effective.tls().isEmpty()));
    return moreOpen
        ? new TaskObject(
            follower.object(),
            Optional.of(
                "etcd asks for credentials, and this cluster does not: set spec.auth.enabled to true"))
        : follower;
  }

  private static TaskObject job(
      TaskBuilder builder, FromEtcd from, Task task, OnFailure onFailure) {
    return builder.job(
        builder.names().task(task), task.word(), command(builder, from, task), onFailure);
  }

  private static TaskCommand command(TaskBuilder builder, FromEtcd from, Task task) {
    var command =
        new TaskCommand("migrate", task.word())
            .option("from", String.join(",", from.endpoints()))
            .variable("KELVIN_FROM_USER", from.userSecretName(), "username")
            .variable("KELVIN_FROM_PASSWORD", from.userSecretName(), "password");
    var tls = from.tlsSecretName();
    if (tls != null) {
      boolean certified = builder.has(tls, "tls.crt") || builder.has(tls, "tls.key");
      if (certified) {
        command.file("from-cert", tls, "tls.crt").file("from-key", tls, "tls.key");
      }
      if (!certified || builder.has(tls, "ca.crt")) {
        command.file("from-cacert", tls, "ca.crt");
      }
    }
    return command;
  }
}
