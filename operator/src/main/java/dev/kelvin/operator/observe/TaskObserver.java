package dev.kelvin.operator.observe;

import static dev.kelvin.operator.observe.Observation.annotation;

import com.google.common.primitives.Ints;
import dev.kelvin.operator.children.BackupTasks;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.MigrationTasks;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.children.StandbyTasks;
import dev.kelvin.operator.children.TaskBuilder;
import dev.kelvin.operator.children.TaskObject;
import dev.kelvin.operator.crd.FromEtcd;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.MigrationStatus;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the tasks of a cluster. If it has none and needs none, only the first round looks for
 * them. Thread-safe.
 */
@NullMarked
final class TaskObserver {
  /** A cutover that starts later would stop etcd when nobody expects it. */
  private static final Duration CUTOVER_START = Duration.ofMinutes(5);

  private final KubernetesClient client;

  TaskObserver(KubernetesClient client) {
    this.client = client;
  }

  /**
   * @param nodes the pods of the nodes
   */
  TaskReading look(KvCluster cluster, String image, List<Pod> nodes, Memory memory, Instant now)
      throws InterruptedException {
    var effective = Effective.of(cluster);
    var builder = builder(cluster, image, nodes);
    Map<Task, TaskObject> built = new EnumMap<>(Task.class);
    effective.fromEtcd().ifPresent(from -> built.putAll(MigrationTasks.of(builder, from)));
    effective
        .backup()
        .ifPresent(backup -> built.put(Task.BACKUP, BackupTasks.writer(builder, backup)));
    effective
        .backup()
        .filter(_ -> effective.hibernate())
        .ifPresent(backup -> built.put(Task.HIBERNATE, BackupTasks.last(builder, backup)));
    effective.backup().ifPresent(backup -> built.putAll(StandbyTasks.of(builder, backup)));
    var present =
        built.isEmpty() && !memory.mayHaveTasks() ? Map.<Task, HasMetadata>of() : present(cluster);
    memory.mayHaveTasks(!built.isEmpty() || !present.isEmpty());

    var names = Children.names(cluster);
    var pods =
        present.isEmpty()
            ? List.<Pod>of()
            : client
                .pods()
                .inNamespace(names.namespace())
                .withLabels(names.taskSelector())
                .list()
                .getItems();
    Map<Task, TaskRun> runs = new EnumMap<>(Task.class);
    present.forEach(
        (task, object) -> {
          var pod = TaskPod.of(object, pods);
          var state =
              task == Task.FOLLOW && pod.hasFinished() ? TaskRun.State.SUCCEEDED : pod.state();
          runs.put(task, new TaskRun(state, isCurrent(object, built.get(task)), pod.trouble(now)));
        });
    Map<Task, String> missing = new EnumMap<>(Task.class);
    built.forEach((task, object) -> object.missing().ifPresent(why -> missing.put(task, why)));
    var migration =
        effective
            .fromEtcd()
            .map(
                from ->
                    migration(
                        cluster, from, present.get(Task.CUTOVER), runs.get(Task.CUTOVER), now));
    var writer =
        Optional.ofNullable(present.get(Task.BACKUP)).map(object -> TaskPod.of(object, pods));
    var backups = memory.backups().look(builder, writer, nodes, now);
    return new TaskReading(
        new Tasks(runs, missing, migration, backups), built, present, Optional.of(builder));
  }

  private TaskBuilder builder(KvCluster cluster, String image, List<Pod> nodes) {
    var secrets = client.secrets().inNamespace(cluster.getMetadata().getNamespace());
    Map<String, Optional<Secret>> read = new HashMap<>();
    return new TaskBuilder(
        cluster,
        image,
        nodes.stream().allMatch(node -> PodTls.of(node) != Mode.OFF) && !nodes.isEmpty(),
        name -> read.computeIfAbsent(name, _ -> Optional.ofNullable(secrets.withName(name).get())));
  }

  private Map<Task, HasMetadata> present(KvCluster cluster) {
    var names = Children.names(cluster);
    var objects = new ArrayList<HasMetadata>();
    objects.addAll(
        client
            .apps()
            .deployments()
            .inNamespace(names.namespace())
            .withLabels(names.labels())
            .list()
            .getItems());
    objects.addAll(
        client
            .batch()
            .v1()
            .jobs()
            .inNamespace(names.namespace())
            .withLabels(names.labels())
            .list()
            .getItems());
    Map<Task, HasMetadata> present = new EnumMap<>(Task.class);
    for (var task : Task.values()) {
      objects.stream()
          .filter(
              object ->
                  object.getMetadata().getName().equals(names.task(task))
                      && Children.isOf(cluster, object))
          .forEach(object -> present.put(task, object));
    }
    return present;
  }

  private static boolean isCurrent(HasMetadata object, @Nullable TaskObject built) {
    return built != null
        && TaskPod.haveSameTemplate(object, built.object())
        && !object.getMetadata().getOwnerReferences().isEmpty()
        && !(object instanceof Deployment deployment && deployment.getSpec().getReplicas() != 1);
  }

  /**
   * Both the Job and the status know the last cutover, so it is not repeated if one of them is
   * lost.
   */
  private static Migration migration(
      KvCluster cluster,
      FromEtcd from,
      @Nullable HasMetadata job,
      @Nullable TaskRun run,
      Instant now) {
    boolean abandon = Objects.requireNonNullElse(from.abandon(), false);
    int wanted = Objects.requireNonNullElse(from.cutover(), 0);
    if (job != null && run != null) {
      int begun = annotation(job, Names.CUTOVER).map(Ints::tryParse).orElse(wanted);
      boolean late =
          Instant.parse(job.getMetadata().getCreationTimestamp()).plus(CUTOVER_START).isBefore(now);
      boolean failed =
          run.state() == TaskRun.State.FAILED || (late && run.state() == TaskRun.State.WAITING);
      return new Migration(abandon, wanted, begun, failed ? run.trouble() : "");
    }
    var recorded = Optional.ofNullable(cluster.getStatus()).map(KvClusterStatus::migration);
    int begun = recorded.map(MigrationStatus::cutover).orElse(0);
    return new Migration(
        abandon,
        wanted,
        begun,
        recorded
            .map(MigrationStatus::cutoverFailure)
            .orElse(begun == 0 ? "" : "its Job was deleted"));
  }
}
