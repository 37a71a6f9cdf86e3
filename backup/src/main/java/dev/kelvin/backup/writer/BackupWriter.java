package dev.kelvin.backup.writer;

import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.client.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The threads of {@code kelvin backup run}. They end with the process, at any point without harm.
 */
@NullMarked
public final class BackupWriter {
  private static final Duration UPLOAD_INTERVAL = Duration.ofSeconds(2);
  private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(3);
  private static final Duration HOLD_INTERVAL = Duration.ofSeconds(10);
  private static final Duration LAST_UPLOAD_LIMIT = Duration.ofSeconds(10);

  private final Repository repository;
  private final Policy policy;
  private final Supplier<Client> clients;
  private final Hold hold = new Hold();
  private final WriterState state;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);

  private interface Job {
    void run(Cluster cluster, Catalog catalog) throws IOException;
  }

  public BackupWriter(
      Repository repository, Policy policy, Supplier<Client> clients, Consumer<String> log) {
    this.repository = repository;
    this.policy = policy;
    this.clients = clients;
    state = new WriterState(policy.snapshots(), hold, log);
  }

  public void listen(HostAndPort address) {
    StatusServer.start(address, state::status);
  }

  /** Returns after {@link #stop}. */
  public void run() {
    var role = new RoleWatch(repository, state);
    var record = new RepeatedTask(WriterState.Task.RECORD, state, clients, role::duty);
    Thread.ofPlatform()
        .daemon()
        .name("record")
        .start(() -> repeat(RoleWatch.INTERVAL, List.of(record)));

    // A renewal tells a primary that has been away that it may serve.
    var renewal =
        new RepeatedTask(
            WriterState.Task.HOLD,
            state,
            clients,
            cluster -> {
              if (role.isInTouch()) {
                hold.renew(cluster);
              }
            });
    Thread.ofPlatform().daemon().name("hold").start(() -> repeat(HOLD_INTERVAL, List.of(renewal)));

    var watch = new TargetWatch(repository, state, policy.settings());
    var upkeep = new Upkeep(repository, state, policy, watch);
    var jobs =
        List.of(
            onTimeline(WriterState.Task.SNAPSHOTS, upkeep::snapshotIfDue),
            onTimeline(WriterState.Task.TEST, upkeep::testIfDue),
            onTimeline(WriterState.Task.UPKEEP, (_, catalog) -> upkeep.tidyIfDue(catalog)));
    Thread.ofPlatform().daemon().name("upkeep").start(() -> repeat(UPKEEP_INTERVAL, jobs));

    var follower = new Follower(repository, state, hold, policy, watch, role);
    var changes =
        new RepeatedTask(
            WriterState.Task.CHANGES,
            state,
            () -> clients.get().keepConnection(),
            cluster -> follower.step(cluster, stopping.getCount() == 0));
    repeat(UPLOAD_INTERVAL, List.of(changes));
    changes.run();
    stopped.countDown();
  }

  private RepeatedTask onTimeline(WriterState.Task name, Job job) {
    return new RepeatedTask(
        name,
        state,
        clients,
        cluster -> {
          var catalog = state.catalog();
          if (catalog.isPresent()) {
            job.run(cluster, catalog.get());
          }
        });
  }

  private void repeat(Duration pause, List<RepeatedTask> tasks) {
    do {
      tasks.forEach(RepeatedTask::run);
    } while (!Uninterruptibles.awaitUninterruptibly(stopping, pause));
  }

  /** Waits a short time for the upload of the last changes. */
  public void stop() {
    stopping.countDown();
    if (!Uninterruptibles.awaitUninterruptibly(stopped, LAST_UPLOAD_LIMIT)) {
      state.log("ending before the last changes are uploaded");
    }
  }
}
