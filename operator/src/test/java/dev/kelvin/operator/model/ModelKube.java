package dev.kelvin.operator.model;

import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.facts.Claim.UidMark;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.model.ModelMachines.Machine;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What Kubernetes keeps and does for one cluster: the resource with its status, the StatefulSet and
 * its controller (Parallel, OnDelete), pods, claims with their volumes. A template whose digest
 * says "bad" makes pods that never run.
 */
final class ModelKube {
  /** Its claims get no volume. */
  static final String MISSING_CLASS = "missing";

  /** Its volumes cannot grow. */
  static final String FIXED_CLASS = "fixed";

  /** Its volumes are made by hand, cannot grow, and can be claimed once. */
  static final String STATIC_CLASS = "static";

  /** A claim and its volume. */
  static final class Claim {
    final int ordinal;
    final String uid;
    Disk disk = new Disk();
    Optional<Founding> founding = Optional.empty();
    long bytes;
    boolean deleting;
    boolean spare;
    Optional<KeptStatus> kept = Optional.empty();
    long abandonedBy;
    UidMark uidMark = UidMark.NONE;

    /** The StatefulSet that has made it. */
    final Set maker;

    final Instant created;

    /** Where its volume is; null while it has none. */
    Machine machine;

    /** What the people behind the model know: it was made for a spare, or has a cause to go. */
    boolean mayGo;

    Claim(int ordinal, String uid, Set maker, Instant created) {
      this.ordinal = ordinal;
      this.uid = uid;
      this.bytes = maker.volumeBytes;
      this.maker = maker;
      this.created = created;
    }

    boolean isBound() {
      return machine != null;
    }

    boolean canGrow() {
      return !List.of(FIXED_CLASS, STATIC_CLASS).contains(maker.storageClass);
    }
  }

  /**
   * What the pods mount if they have TLS.
   *
   * @param trusted CAs
   * @param issuer CA of the nodes' certificate
   * @param names what the certificate is for
   */
  record Certificates(int version, TreeSet<Integer> trusted, int issuer, int names) {}

  /** The StatefulSet. */
  static final class Set {
    int version;
    Mode tls = Mode.OFF;
    int replicas;
    String children = "";
    String revision = "";
    boolean settled;
    long volumeBytes;
    String storageClass = "";
    boolean snapshot;
    int sizeBeforeHibernation;
    Optional<KeptStatus> kept = Optional.empty();
    Optional<Founding> founding = Optional.empty();
    Optional<Recovery> recovery = Optional.empty();
  }

  final Random random;
  Instant now = Instant.EPOCH;
  Wanted wanted;
  Recorded status = Recorded.NOTHING;
  long statusVersion;
  Set set;
  int budget;
  final TreeMap<Integer, ModelPod> pods = new TreeMap<>();
  final TreeMap<Integer, Claim> claims = new TreeMap<>();

  /** TLS as the spec asks for it. */
  Mode tls = Mode.OFF;

  /** Changes with the names that the spec gives to the nodes. */
  int names;

  /** The operator's CA; 0 if there is none. */
  int authority;

  /** What the pods are to mount; null if there is nothing. */
  Certificates certificates;

  final ModelAuth auth;

  /** Whether a template has an optional restore from a target without backups. */
  Predicate<String> hasEmptyTarget = _ -> false;

  final ModelMachines machines = new ModelMachines();

  final ModelBackups backups = new ModelBackups();

  private int authorities;
  private int uids;

  ModelKube(Random random, Wanted wanted, ModelAuth auth) {
    this.random = random;
    this.wanted = wanted;
    this.auth = auth;
  }

  String uid() {
    return "uid-" + ++uids;
  }

  void createAuthority() {
    authority = ++authorities;
  }

  void writeStatus(Recorded next) {
    status = next;
    statusVersion++;
  }

  /** One round of the StatefulSet's controller, the kubelets and the volumes' controllers. */
  void tick() {
    backups.tick(random, pods.values().stream().anyMatch(ModelPod::leads));
    for (var pod : pods.values()) {
      pod.hiddenFor = Math.max(0, pod.hiddenFor - 1);
      pod.silentFor = Math.max(0, pod.silentFor - 1);
      pod.deadFor = Math.max(0, pod.deadFor - 1);
    }
    pods.values().removeIf(p -> p.deleting && p.deadFor == 0 && random.nextInt(3) > 0);
    claims
        .values()
        .removeIf(
            c ->
                c.deleting
                    && (!pods.containsKey(c.ordinal) || pods.get(c.ordinal).machine == null));
    if (set != null && random.nextInt(4) > 0) {
      set.revision = "of " + set.children + (set.tls == Mode.OFF ? "" : " with TLS " + set.tls);
      set.settled = true;
      scale();
    }
    pods.values().stream()
        .filter(pod -> pod.machine == null && !pod.deleting)
        .sorted(Comparator.comparing(pod -> pod.created))
        .forEach(pod -> machines.schedule(pod, this));
    for (var pod : pods.values()) {
      if (!pod.running
          && !pod.deleting
          && pod.deadFor == 0
          && pod.machine != null
          && !pod.revision.contains("bad")) {
        if (--pod.startsIn < 0) {
          start(pod);
        }
      }
      // A kubelet that is cut off does not update what is mounted.
      if (pod.tls != Mode.OFF && pod.hiddenFor == 0 && random.nextInt(4) == 0) {
        pod.certificates = certificates;
      }
    }
  }

  private void scale() {
    for (int ordinal = 0; ordinal < set.replicas; ordinal++) {
      if (!pods.containsKey(ordinal)) {
        create(ordinal);
      }
    }
    pods.tailMap(set.replicas).values().forEach(this::delete);
  }

  private void create(int ordinal) {
    Disk disk;
    if (wanted.ephemeral()) {
      disk = new Disk();
    } else {
      var claim = claims.computeIfAbsent(ordinal, o -> new Claim(o, uid(), set, now));
      if (claim.deleting) {
        return;
      }
      disk = claim.disk;
    }
    var pod = new ModelPod(ordinal, uid(), set.revision, disk, random.nextInt(4));
    pod.tls = set.tls;
    pod.created = now;
    pod.withoutBackup = set.snapshot && hasEmptyTarget.test(set.children);
    pods.put(ordinal, pod);
  }

  private void start(ModelPod pod) {
    pod.running = true;
    if (pod.certificates == null) {
      pod.certificates = certificates;
    }
    if (pod.disk.incarnation == 0) {
      pod.disk.incarnation = id();
    }
  }

  /** A random ID, not 0. */
  long id() {
    return random.nextLong() | 1;
  }

  void delete(ModelPod pod) {
    pod.deleting = true;
    pod.stop();
  }

  void restart(ModelPod pod) {
    pod.stop();
    pod.startsIn = random.nextInt(3);
  }

  /** The machine under a pod dies, and comes back some time. */
  void kill(ModelPod pod, int steps) {
    pod.stop();
    pod.deadFor = Math.max(pod.deadFor, steps);
  }

  /** A machine dies with its volumes, and comes back only by {@link #revive}. */
  void strand(Machine machine) {
    machine.unreachableSince = Optional.of(now);
    podsOn(machine).forEach(pod -> kill(pod, Integer.MAX_VALUE));
  }

  void revive(Machine machine) {
    machine.unreachableSince = Optional.empty();
    machine.deleted = false;
    podsOn(machine).forEach(pod -> pod.deadFor = 0);
  }

  List<ModelPod> podsOn(Machine machine) {
    return pods.values().stream().filter(pod -> pod.machine == machine).toList();
  }

  /** As a restore does it: the claim has its annotations and its volume, and a new UID. */
  void createAgain(Claim old) {
    var claim = new Claim(old.ordinal, uid(), old.maker, now.plusSeconds(1));
    claim.disk = old.disk;
    claim.machine = old.machine;
    claim.founding = old.founding;
    claim.uidMark = old.uidMark == UidMark.NONE ? UidMark.NONE : UidMark.FOREIGN;
    claims.put(old.ordinal, claim);
  }

  /** The pod goes, and what it kept with it. */
  void loseVolume(int ordinal, boolean claimToo) {
    var claim = claims.get(ordinal);
    if (claim != null) {
      if (claimToo) {
        claims.remove(ordinal);
      } else {
        claim.disk = new Disk();
      }
    }
    var pod = pods.remove(ordinal);
    if (pod != null) {
      pod.stop();
    }
  }
}
