package dev.kelvin.operator.decide;

import dev.kelvin.format.Feature;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.History;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.VolumeSpec;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Facts as a test tells them: a cluster that is well, and then what is different. Member IDs are
 * 100 + ordinal, incarnations 1000 + ordinal, the cluster is 7.
 */
final class Given {
  static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  static final long CLUSTER = 7;
  static final Founding FOUNDING = new Founding(CLUSTER, 1000);
  static final long FRESH = 99;

  /** A pod with its node. */
  static final class APod {
    final int ordinal;
    String revision = "new";
    boolean started = true;
    boolean running = true;
    boolean ready = true;
    boolean deleting;
    String trouble = "";
    Instant unreachable;
    State state = State.VOTER;
    long member;
    long incarnation;
    long cluster = CLUSTER;
    long lastIndex = 500;
    String refusal = "";
    boolean shortOfSpace;
    boolean fillsUp;
    NodeStatus.Drain drain = NodeStatus.Drain.NONE;
    String abstention = "";
    List<String> otherHistories = List.of();
    NodeStatus.Disk disk = NodeStatus.Disk.UNKNOWN;

    private APod(int ordinal) {
      this.ordinal = ordinal;
      this.member = 100 + ordinal;
      this.incarnation = 1000 + ordinal;
    }

    void blank(long newIncarnation) {
      state = State.WAITING;
      member = 0;
      cluster = 0;
      incarnation = newIncarnation;
      ready = false;
    }

    void unreachable() {
      unreachable = NOW.minusSeconds(5);
      ready = false;
    }

    void down() {
      unreachable();
      running = false;
    }
  }

  /** What a test can change of a claim. */
  static final class AClaim {
    long bytes;
    long capacity;
    boolean expandable;
    boolean deleting;
    String storageClass;
    Claim.Origin origin;
    Instant created;
    boolean provisioned;
    boolean spare;
    long abandonedBy;
    Claim.UidMark uidMark;

    private AClaim(Claim claim) {
      bytes = claim.bytes();
      capacity = claim.capacity();
      expandable = claim.expandable();
      deleting = claim.deleting();
      storageClass = claim.storageClass();
      origin = claim.origin();
      created = claim.created();
      provisioned = claim.provisioned();
      spare = claim.spare();
      abandonedBy = claim.abandonedBy();
      uidMark = claim.uidMark();
    }
  }

  final TreeMap<Integer, APod> pods = new TreeMap<>();
  final TreeMap<Integer, Claim> claims = new TreeMap<>();
  final List<Member> members = new ArrayList<>();
  int replicas;
  int leader;
  Optional<Duration> silence = Optional.empty();
  int setSize;
  final List<Refusal> refusals = new ArrayList<>();
  final List<String> unwritten = new ArrayList<>();
  String upgrade = "";
  Instant since = Instant.EPOCH;
  Instant created = Instant.EPOCH;
  String uncreated = "";
  boolean set = true;
  boolean settledLeader = true;
  boolean ephemeral;
  boolean paused;
  boolean hibernate;
  Standby.Wish standbyWish = Standby.Wish.PRIMARY;
  Standby standby = Standby.NONE;
  int sizeBeforeHibernation;
  boolean deleteClaims;
  boolean ours = true;
  Optional<Instant> leaving = Optional.empty();
  long volumeBytes = 10;
  long wantedBytes = 10;
  String wantedClass = "";
  String templateClass = "";
  Optional<Duration> replaceUnreachableAfter = Optional.of(Duration.ofMinutes(10));
  boolean allowShrink;
  long replacedMember;
  Optional<VolumeSpec> volumes = Optional.of(new VolumeSpec(10, "", Set.of()));
  Optional<Instant> unavailableSince = Optional.of(Instant.EPOCH);
  List<Long> ancestors = List.of();
  String children = "digest";
  Placement placement = Placement.UNKNOWN;
  final Map<Integer, Placement.Outage> outages = new TreeMap<>();
  boolean exclusive;
  Tls tls = Tls.NONE;
  Auth auth = Auth.NONE;
  Optional<Auth.Managed> managed = Optional.empty();
  int format = Feature.OLDEST_COMMAND_VERSION;

  /** Whether a decision is the one after the drain that precedes a removal. */
  boolean drainsAtOnce = true;

  Backups backups = Backups.NONE;
  Migration.Phase phase = Migration.Phase.NONE;
  Optional<Migration> migration = Optional.empty();
  final Map<Task, TaskRun> runs = new EnumMap<>(Task.class);
  final Map<Task, String> missing = new EnumMap<>(Task.class);
  Optional<Founding> recorded = Optional.of(FOUNDING);
  Optional<Founding> marked = Optional.of(FOUNDING);
  Optional<Operation> operation = Optional.empty();
  Optional<String> founding = Optional.empty();
  boolean setSnapshot;
  Optional<RecoveryWish> wish = Optional.empty();
  Optional<Recovery> recovery = Optional.empty();
  String position = "present";
  History.Continuity continuity = History.Continuity.KEPT;
  Optional<Instant> skipped = Optional.empty();
  final List<NodeStatus.Alarm> alarms = new ArrayList<>();

  /** A founded cluster of so many healthy voters, pod 0 leading. */
  static Given cluster(int size) {
    var given = new Given();
    given.replicas = size;
    given.setSize = size;
    for (int o = 0; o < size; o++) {
      given.addPod(o);
      given.members.add(member(o, false));
    }
    return given;
  }

  /** Pods that wait with empty disks, and nothing else. */
  static Given unfounded(int size) {
    var given = cluster(size);
    given.members.clear();
    given.leader = -1;
    given.recorded = Optional.empty();
    given.marked = Optional.empty();
    given.pods.values().forEach(p -> p.blank(p.incarnation));
    given.claims.replaceAll((o, c) -> claim(o, Optional.empty(), 10, true));
    return given;
  }

  static Member member(int ordinal, boolean learner) {
    return new Member(
        100 + ordinal, ordinal, "demo-" + ordinal + ":2380", learner, 1000 + ordinal, 500, true);
  }

  static Claim claim(int ordinal, Optional<Founding> founding, long bytes, boolean expandable) {
    return new Claim(
        ordinal,
        "claim-" + ordinal,
        founding,
        bytes,
        bytes,
        expandable,
        false,
        true,
        false,
        false,
        "",
        Claim.Origin.EARLIER_TEMPLATE,
        Instant.EPOCH,
        true,
        false,
        0,
        Claim.UidMark.OWN);
  }

  /** A claim that goes by itself, or whose owner is not the one it is to have. */
  static Claim claim(Claim c, boolean deleting, boolean owned) {
    return new Claim(
        c.ordinal(),
        c.uid(),
        c.founding(),
        c.bytes(),
        c.capacity(),
        c.expandable(),
        deleting,
        owned,
        c.provided(),
        false,
        c.storageClass(),
        c.origin(),
        c.created(),
        c.provisioned(),
        c.spare(),
        c.abandonedBy(),
        c.uidMark());
  }

  /** Replaces a claim by a changed copy. */
  void claim(int ordinal, Consumer<AClaim> change) {
    var c = new AClaim(claims.get(ordinal));
    change.accept(c);
    claims.put(
        ordinal,
        new Claim(
            ordinal,
            "claim-" + ordinal,
            marked,
            c.bytes,
            c.capacity,
            c.expandable,
            c.deleting,
            true,
            false,
            false,
            c.storageClass,
            c.origin,
            c.created,
            c.provisioned,
            c.spare,
            c.abandonedBy,
            c.uidMark));
  }

  APod addPod(int ordinal) {
    var pod = new APod(ordinal);
    pods.put(ordinal, pod);
    claims.put(ordinal, claim(ordinal, marked, 10, true));
    return pod;
  }

  /** A pod that waits with an empty disk, and whose claim is marked. */
  APod addWaiting(int ordinal) {
    var pod = addPod(ordinal);
    pod.blank(1000 + ordinal);
    return pod;
  }

  /** A pod after the last one that waits with a new claim of the present template. */
  APod addSpare() {
    setSize = replicas + 1;
    var pod = addWaiting(replicas);
    claim(
        replicas,
        claim -> {
          claim.storageClass = templateClass;
          claim.origin = Claim.Origin.TEMPLATE;
          claim.created = NOW;
          claim.spare = true;
        });
    return pod;
  }

  /** Names the Kubernetes node of each pod, and those that take a new pod. */
  void place(String ofPods, String usable) {
    var names = List.of(ofPods.split(" "));
    var nodes = new TreeMap<Integer, String>();
    names.forEach(name -> nodes.put(nodes.size(), name));
    placement =
        new Placement(
            new Placement.Domains(nodes, Set.of(usable.split(" "))),
            Placement.UNKNOWN.zones(),
            Set.of(),
            false,
            Map.of());
  }

  APod pod(int ordinal) {
    return pods.get(ordinal);
  }

  /** As the leader knows it. */
  void inactive(int ordinal) {
    members.replaceAll(
        m ->
            m.ordinal() == ordinal
                ? new Member(
                    m.id(), ordinal, m.peer(), m.learner(), m.incarnation(), m.match(), false)
                : m);
  }

  /** The pod neither runs nor answers, and the leader has not heard of it. */
  void lose(int ordinal) {
    pod(ordinal).down();
    inactive(ordinal);
  }

  /** Its volume went back in time, and the others have noticed. */
  void abstain(int ordinal) {
    pod(ordinal).abstention = "its disk is older than the others remember";
    pod(ordinal).ready = false;
    inactive(ordinal);
  }

  void outdated(int... ordinals) {
    for (int ordinal : ordinals) {
      pod(ordinal).revision = "old";
    }
  }

  void removeMember(int ordinal) {
    members.removeIf(m -> m.ordinal() == ordinal);
  }

  Facts facts() {
    return new Facts(
        new Wanted(
            "demo",
            3,
            replicas,
            "digest",
            paused,
            ephemeral,
            ephemeral ? 0 : wantedBytes,
            deleteClaims,
            false,
            founding.map(children -> new Wanted.FromSnapshot(children, true)),
            wish,
            hibernate,
            List.of(),
            standbyWish,
            wantedClass,
            replaceUnreachableAfter,
            allowShrink,
            replacedMember),
        new Recorded(recorded, recovery, operation, managed, "seen", skipped, volumes),
        set
            ? Optional.of(
                new StatefulSet(
                    setSize,
                    "new",
                    true,
                    children,
                    marked,
                    Optional.empty(),
                    ephemeral ? 0 : volumeBytes,
                    setSnapshot,
                    ours,
                    leaving,
                    uncreated,
                    sizeBeforeHibernation,
                    templateClass))
            : Optional.empty(),
        pods.values().stream().map(this::pod).toList(),
        List.copyOf(ephemeral ? List.of() : claims.values()),
        refusals,
        unwritten,
        upgrade,
        since,
        created,
        unavailableSince,
        tls,
        auth,
        FRESH,
        new Tasks(runs, missing, migration, backups),
        new Placement(placement.nodes(), placement.zones(), Set.of(), exclusive, outages));
  }

  private Pod pod(APod p) {
    return new Pod(
        p.ordinal,
        "pod-" + p.ordinal,
        "5",
        p.revision,
        p.started,
        p.running,
        p.ready,
        p.deleting,
        false,
        p.trouble,
        p.unreachable != null ? new Answer.Unreachable(p.unreachable) : status(p));
  }

  private NodeStatus status(APod p) {
    boolean blank =
        p.state == State.WAITING || p.state == State.RESTORING || p.state == State.JOINING;
    boolean leads = p.ordinal == leader && p.state == State.VOTER;
    return new NodeStatus(
        p.state,
        p.incarnation,
        p.member,
        p.cluster,
        ancestors,
        blank ? 0 : 3,
        blank || leader < 0 ? 0 : 100 + leader,
        leads && settledLeader,
        blank ? 0 : 500,
        0,
        3,
        p.lastIndex,
        p.refusal,
        p.shortOfSpace,
        blank ? List.of() : alarms,
        leader < 0 ? silence : Optional.of(Duration.ofMillis(20)),
        "1.2.3",
        format,
        "",
        blank || p.cluster != CLUSTER ? List.of() : members,
        p.fillsUp,
        p.disk,
        new Migration.Progress(phase, 0),
        standby,
        p.drain,
        new History(
            p.abstention,
            leads ? position : "",
            leads ? continuity : History.Continuity.UNKNOWN,
            p.otherHistories));
  }

  /** The step that creates or updates a StatefulSet without snapshot and TLS. */
  static Step applyChildren(int size, long volumeBytes) {
    return new Step.ApplyChildren(size, volumeBytes, false, Tls.Mode.OFF);
  }

  Decision decision() {
    var decision = Decide.decide(facts(), NOW);
    if (!drainsAtOnce || !(decision.step() instanceof Step.Drain(int ordinal, _))) {
      return decision;
    }
    pod(ordinal).drain = NodeStatus.Drain.DONE;
    decision = Decide.decide(facts(), NOW);
    pod(ordinal).drain = NodeStatus.Drain.NONE;
    return decision;
  }

  Step step() {
    return decision().step();
  }

  /** The reason it waits for; fails if it acts. */
  String waits() {
    if (step() instanceof Step.Wait(var reason, _)) {
      return reason;
    }
    throw new AssertionError("does not wait: " + step());
  }

  Condition condition(Condition.Type type) {
    return decision().conditions().stream().filter(c -> c.type() == type).findFirst().orElseThrow();
  }
}
