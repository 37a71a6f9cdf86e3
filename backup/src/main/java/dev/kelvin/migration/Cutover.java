package dev.kelvin.migration;

import dev.kelvin.auth.AuthState;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.store.etcd.EtcdFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Ends a migration, so that at no time both clusters take writes.
 *
 * <p>A fence is an alarm CORRUPT in etcd, which stops writes and expiries. The upper half of its
 * member ID is that of Kelvin's cluster ID. The lower half is random, so that a cutover that fails
 * does not lift the fence of another.
 */
final class Cutover {
  private static final int TRIES = 5;
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final long CLUSTER_BITS = -1L << 32;
  private static final String WAY_ON =
      "etcd may stay fenced: repeat the cutover, or run kelvin migrate abandon";

  private static final String STALE = "it answers reads and watches without Kelvin's writes";

  private interface Step<T> {
    T run() throws IOException;
  }

  private final Source source;
  private final Target target;
  private final Session session;
  private final MigrationStatus status;
  private final long fence;

  /** As they were before the fence. */
  private AuthState users = AuthState.NONE;

  /** Whether Kelvin may have been told to take writes. */
  private boolean opening;

  /** Whether the fence may be gone. It excludes {@link #opening}; the lock guards both. */
  private boolean lifting;

  Cutover(Source source, Target target) {
    this.source = source;
    this.target = target;
    session = target.side.session();
    status = target.status();
    fence =
        (status.getHistory().getClusterId() & CLUSTER_BITS)
            | Integer.toUnsignedLong(ThreadLocalRandom.current().nextInt());
  }

  void run() throws IOException {
    switch (status.getState().getPhase()) {
      case DONE -> {
        session.say("Kelvin takes writes already. If etcd still runs, stop it now: " + STALE);
        new LeaseKeeper(source, target).runUntilRelieved();
        return;
      }
      case FOLLOWING -> rehearse();
      case NONE -> throw failure("this cluster follows no etcd; begin with kelvin migrate follow");
      default ->
          throw failure("the migration into this cluster was abandoned; migrate into a new one");
    }
    session.say("fencing etcd. If this command is killed, " + WAY_ON);
    Runtime.getRuntime().addShutdownHook(new Thread(this::lift));
    long begin = System.nanoTime();
    try {
      fenceAndOpen();
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      throw failure(
          e.getMessage()
              + ". "
              + (lift() && fences().isEmpty() ? "etcd takes writes again" : WAY_ON));
    }
    session.say(
        "writes paused for %.1f s. etcd stays fenced. Point all clients at Kelvin, and stop etcd now: %s"
            .formatted((System.nanoTime() - begin) / 1e9, STALE));
    new LeaseKeeper(source, target).runUntilRelieved();
  }

  /** Whatever can fail should do so while etcd still takes writes. */
  private void rehearse() throws IOException {
    target.bind(source);
    try (var file = retried(source::snapshot)) {
      if (!fences(file).isEmpty()) {
        session.say(
            "etcd is fenced already. Before 3.6, it lets everybody change users then: check them");
      }
      users = file.users();
      equalize(file, new SnapshotCopy(file, source, target));
    }
  }

  private void fenceAndOpen() throws IOException {
    unlessLifted(() -> source.alarm(AlarmRequest.AlarmAction.ACTIVATE, fence));
    try (var file = retried(source::snapshot)) {
      if (!fences(file).contains(fence)) {
        throw failure("the snapshot of etcd is older than the fence");
      }
      if (!Arrays.equals(users.encode(), file.users().encode())) {
        throw failure(
            "the users of etcd have changed during the cutover; check them, and repeat it");
      }
      var copy = new SnapshotCopy(file, source, target);
      var keys = equalize(file, copy);
      if (!fences().contains(fence)
          || source.header().getRevision() != keys.revision
          || !source.refusesWrites()) {
        throw failure("somebody has lifted the fence");
      }
      retried(() -> open(copy, keys));
    }
  }

  /** Brings Kelvin to the revision of a snapshot, and compares all keys. */
  private KeyDigests equalize(EtcdFile file, SnapshotCopy copy) throws IOException {
    var digests = new KeyDigests(file);
    long keys =
        retried(
            () -> {
              var now = target.status();
              if (Target.revision(now) < digests.revision) {
                copy.sendKeys(now);
              }
              return digests.compare(target);
            });
    session.say("all %d keys are equal at revision %d".formatted(keys, digests.revision));
    return digests;
  }

  private boolean open(SnapshotCopy copy, KeyDigests keys) throws IOException {
    try {
      copy.open(keys, () -> unlessLifted(() -> opening = true));
    } catch (FailedException e) {
      // The answer to an earlier try may have been lost.
      if (target.phase() != MigrationPhase.DONE) {
        throw e;
      }
      unlessLifted(() -> opening = true);
    }
    return true;
  }

  /** A follower that runs meanwhile can get ahead of a request. */
  private static <T> T retried(Step<T> step) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        return step.run();
      } catch (TransientException e) {
        if (tries == TRIES) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos() << tries);
      }
    }
  }

  private synchronized void unlessLifted(Runnable step) {
    if (lifting) {
      throw failure("the cutover was interrupted");
    }
    step.run();
  }

  /** Lifts this cutover's fence, unless Kelvin may take writes. Returns whether it has done so. */
  private synchronized boolean lift() {
    if (opening || lifting) {
      return false;
    }
    lifting = true;
    try {
      source.disarm(fence);
      return true;
    } catch (NoEndpointException | ServerException e) {
      session.say("cannot lift the fence: " + e.getMessage());
      return false;
    }
  }

  /** Closes Kelvin for good before it lifts the fences, because a cutover may still be running. */
  void abandon() {
    var state = status.getState();
    if (state.getPhase() == MigrationPhase.DONE) {
      throw failure("Kelvin takes writes already. The way back to etcd is a snapshot of Kelvin");
    }
    boolean bound = state.getSourceClusterId() != 0;
    if (bound && source.header().getClusterId() != state.getSourceClusterId()) {
      throw failure(
          "--from must name the etcd %x, which this cluster follows"
              .formatted(state.getSourceClusterId()));
    }
    if (state.getPhase() != MigrationPhase.ABANDONED) {
      target.send(
          ReplayRequest.newBuilder()
              .setSourceClusterId(state.getSourceClusterId())
              .setEnd(MigrationPhase.ABANDONED));
    }
    if (bound) {
      fences().forEach(each -> source.alarm(AlarmRequest.AlarmAction.DEACTIVATE, each));
    }
  }

  List<Long> fences() {
    return source.alarm(AlarmRequest.AlarmAction.GET, 0).stream().filter(this::isOurs).toList();
  }

  /** Returns the fences in a snapshot, which must have no other alarm. */
  private List<Long> fences(EtcdFile file) throws IOException {
    for (var alarm : file.alarms()) {
      if (!isOurs(alarm.getMemberID())) {
        throw failure(
            "etcd has an alarm %s, of its own or of another migration: see etcdctl alarm list"
                .formatted(alarm.getAlarm()));
      }
    }
    return file.alarms().stream().map(AlarmMember::getMemberID).toList();
  }

  private boolean isOurs(long member) {
    return Stream.concat(Stream.of(fence), status.getHistory().getAncestorsList().stream())
        .anyMatch(id -> ((member ^ id) & CLUSTER_BITS) == 0);
  }

  private static FailedException failure(String text) {
    return new FailedException(Exit.FAILURE, text);
  }
}
