package dev.kelvin.backup.writer;

import com.google.common.collect.Comparators;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.client.Client;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A step that a writer repeats. It reports a failure, and tries again with a new client. */
@NullMarked
final class RepeatedTask {
  /** The pause after a failure that does not pass by itself. */
  private static final Duration FIRST_BACK_OFF = Duration.ofSeconds(2);

  private static final Duration LONGEST_BACK_OFF = Duration.ofSeconds(30);

  /** After a try that has taken a snapshot in vain. */
  private static final Duration LONGEST_COSTLY_BACK_OFF = Duration.ofMinutes(10);

  /** One round of a task. */
  interface Step {
    void run(Cluster cluster) throws IOException;
  }

  private final WriterState.Task name;
  private final WriterState state;
  private final Supplier<Client> clients;
  private final Step step;
  private @Nullable Cluster cluster;
  private Duration backOff = FIRST_BACK_OFF;
  private Instant nextTry = Instant.MIN;

  RepeatedTask(WriterState.Task name, WriterState state, Supplier<Client> clients, Step step) {
    this.name = name;
    this.state = state;
    this.clients = clients;
    this.step = step;
  }

  private long snapshotsReceived() {
    return cluster == null ? 0 : cluster.snapshotsReceived();
  }

  void run() {
    if (Instant.now().isBefore(nextTry)) {
      return;
    }
    long snapshots = snapshotsReceived();
    try {
      if (cluster == null) {
        cluster = new Cluster(clients.get());
      }
      step.run(cluster);
      state.succeeded(name);
      backOff = FIRST_BACK_OFF;
    } catch (IOException | RuntimeException e) {
      boolean costly = snapshotsReceived() > snapshots;
      if (cluster != null) {
        cluster.close();
        cluster = null;
      }
      var failure = Condition.of(e);
      state.failed(name, failure);
      boolean outage =
          failure.reason() == Reason.TARGET_UNREACHABLE
              || failure.reason() == Reason.CLUSTER_UNREACHABLE;
      if (costly || !outage || name == WriterState.Task.UPKEEP) {
        nextTry = Instant.now().plus(backOff);
        backOff =
            Comparators.min(
                backOff.multipliedBy(2), costly ? LONGEST_COSTLY_BACK_OFF : LONGEST_BACK_OFF);
      }
    }
  }
}
