package dev.kelvin.operator.model;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Tls.Mode;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;

/** A pod and the node in it. */
final class ModelPod {
  private static final int DRAIN_STEPS = 3;
  private static final int LAPSE_STEPS = 15;

  final int ordinal;
  final String uid;
  final String revision;
  final Disk disk;
  Mode tls = Mode.OFF;

  /** What is mounted; of no meaning without TLS. */
  ModelKube.Certificates certificates;

  /** Its restore is optional, and finds no backup. */
  boolean withoutBackup;

  boolean leaderLabel;
  boolean deleting;

  /** Steps until its process runs. */
  int startsIn;

  /** Steps for which the machine under it is dead. */
  int deadFor;

  /** Null while it is not scheduled. */
  ModelMachines.Machine machine;

  Instant created = Instant.EPOCH;

  /** As {@link ModelKube.Claim#mayGo}, for data without a volume. */
  boolean mayGo;

  /** Steps for which the operator, and nobody else, cannot reach it. */
  int hiddenFor;

  /** Steps for which the operator is cut off from it, and gets no word at all. */
  int silentFor;

  /** The process. */
  boolean running;

  boolean joining;

  /** Steps until a snapshot is taken over; 0 while none is. */
  int restoring;

  /** Cluster that is founded then. */
  long restoringTo;

  /** Member that leads, as known here; 0 for none. */
  long leader;

  /** Steps since a leader was heard of. */
  int silence;

  /** Steps until it is ready again after a drain. */
  int drainingFor;

  /** Members a leader heard of in its last round. */
  final Set<Long> heard = new TreeSet<>();

  ModelPod(int ordinal, String uid, String revision, Disk disk, int startsIn) {
    this.ordinal = ordinal;
    this.uid = uid;
    this.revision = revision;
    this.disk = disk;
    this.startsIn = startsIn;
  }

  /** Takes part in its cluster, or believes that it does. */
  boolean alive() {
    return running && !disk.blank() && !disk.removed;
  }

  /** As the operator sees it: every other time that it cannot be reached. */
  boolean opensItsData() {
    return alive() && hiddenFor % 2 == 1;
  }

  boolean leads() {
    return alive() && leader == disk.member;
  }

  void beginDrain(long member) {
    if (disk.member == member && drainingFor == 0) {
      drainingFor = DRAIN_STEPS + LAPSE_STEPS;
    }
  }

  NodeStatus.Drain drain() {
    if (drainingFor == 0) {
      return NodeStatus.Drain.NONE;
    }
    return drainingFor > LAPSE_STEPS ? NodeStatus.Drain.BEGUN : NodeStatus.Drain.DONE;
  }

  void stop() {
    drainingFor = 0;
    running = false;
    joining = false;
    restoring = 0;
    leader = 0;
    silence = 0;
    heard.clear();
  }

  /** As a kubelet finds: a voter that hears a leader. */
  boolean ready() {
    var config = disk.config();
    return alive()
        && drainingFor == 0
        && leader != 0
        && config != null
        && config.voters().stream().anyMatch(v -> v.id() == disk.member);
  }
}
