package dev.kelvin.operator.model;

import dev.kelvin.format.Feature;
import dev.kelvin.operator.decide.Agreement;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Answer;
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
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.model.Disk.Config;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Observes the model, has it decided, acts and reports; each of it can be late, interrupted or
 * repeated. Before it acts it is checked that the act can do no harm.
 */
final class ModelOperator {
  /** What befalls the operator in one round. */
  enum Mishap {
    NONE,
    CRASH_BEFORE_ACT,
    CRASH_WITHIN_ACT,
    CRASH_BEFORE_REPORT,
    ACT_TWICE
  }

  /** What the API server's cache holds: possibly of a while ago. */
  private record Seen(
      Wanted wanted,
      Recorded status,
      long statusVersion,
      Optional<StatefulSet> set,
      int setVersion,
      List<Pod> pods,
      List<Claim> claims,
      Tls tls,
      int authority,
      ModelKube.Certificates certificates,
      Tasks tasks,
      Placement placement) {}

  private final ModelKube kube;
  private final ModelRaft raft;
  private final BiFunction<Facts, Instant, Decision> decide;
  private Seen cache;
  private final TreeMap<String, Instant> unreachable = new TreeMap<>();

  /**
   * Steps that the API server refused for this generation of the spec, and when they are due again.
   */
  private final TreeMap<String, Instant> refused = new TreeMap<>();

  private long generation;
  private Instant now;

  /** Whether the step of this round has left a skip to record. */
  private boolean skipped;

  private Optional<Instant> unavailableSince = Optional.empty();

  Decision last;
  Facts lastFacts;

  ModelOperator(ModelRaft raft, BiFunction<Facts, Instant, Decision> decide) {
    this.raft = raft;
    this.kube = raft.kube;
    this.decide = decide;
  }

  void reconcile(Instant now, boolean stale, Mishap mishap) {
    this.now = now;
    skipped = false;
    boolean late = stale && cache != null;
    if (!late) {
      cache = look();
    }
    var seen = cache;
    var facts = facts(seen, now, late);
    var decision = decide.apply(facts, now);
    Agreement.check(decision.conditions());
    last = decision;
    lastFacts = facts;
    if (!late) {
      StatusChecks.isTrue(raft, decision);
    }
    long version = seen.statusVersion;
    if (mishap == Mishap.CRASH_BEFORE_ACT) {
      return;
    }
    if (!seen.wanted.paused()) {
      kube.budget = decision.budget();
    }
    check(decision.step());
    version = act(decision.step(), version, mishap == Mishap.CRASH_WITHIN_ACT);
    if (mishap == Mishap.ACT_TWICE) {
      check(decision.step());
      version = act(decision.step(), version, false);
    }
    if (mishap == Mishap.NONE || mishap == Mishap.ACT_TWICE) {
      report(facts, decision, version);
    }
  }

  /** The number of members that the last round has worked towards. */
  int size() {
    return last == null
        ? kube.wanted.replicas()
        : last.operation().map(Operation::members).orElse(lastFacts.wanted().replicas());
  }

  private void check(Step step) {
    if (!(step instanceof Step.ApplyChildren apply && conflicts(apply))) {
      Checks.harmless(raft, step);
      ReplacementChecks.harmless(raft, step, size());
    }
  }

  /**
   * A StatefulSet that hibernates or mounts a snapshot is written only in the version that was
   * read.
   */
  private boolean conflicts(Step.ApplyChildren apply) {
    return cache
            .set
            .filter(set -> apply.size() == 0 || apply.snapshot() || set.sizeBeforeHibernation() > 0)
            .isPresent()
        && !isSetAsSeen();
  }

  private void report(Facts facts, Decision decision, long version) {
    var recorded = skipped ? kube.status.skippedAt(now) : kube.status;
    var leader = decision.summary().leader().flatMap(facts::pod).flatMap(Pod::node);
    var next =
        new Recorded(
                recorded.founding(),
                recorded.recovery(),
                decision.operation(),
                recorded.auth(),
                recorded.position(),
                recorded.skipped(),
                decision.summary().volumes().or(recorded::volumes))
            .following(leader.map(NodeStatus::history).orElse(History.NONE));
    boolean unavailable =
        decision.conditions().stream()
            .anyMatch(c -> c.type() == Condition.Type.AVAILABLE && c.known() && !c.holds());
    unavailableSince = unavailableSince.or(() -> Optional.of(now)).filter(_ -> unavailable);
    if (version == kube.statusVersion && !next.equals(kube.status)) {
      kube.writeStatus(next);
    }
  }

  private Seen look() {
    return new Seen(
        kube.wanted,
        kube.status,
        kube.statusVersion,
        Optional.ofNullable(kube.set)
            .map(
                s ->
                    new StatefulSet(
                        s.replicas,
                        s.revision,
                        s.settled,
                        s.children,
                        s.founding,
                        s.recovery,
                        s.volumeBytes,
                        s.snapshot,
                        true,
                        Optional.empty(),
                        "",
                        s.sizeBeforeHibernation,
                        s.storageClass)),
        kube.set == null ? 0 : kube.set.version,
        kube.pods.values().stream()
            .map(
                p ->
                    new Pod(
                        p.ordinal,
                        p.uid,
                        version(p),
                        p.revision,
                        p.startsIn < 0,
                        p.running || p.deadFor > 0,
                        p.deadFor == 0 && p.ready(),
                        p.deleting,
                        p.leaderLabel,
                        p.machine == null ? ModelMachines.UNSCHEDULABLE : "",
                        new Answer.Unreachable(Instant.EPOCH)))
            .toList(),
        kube.claims.values().stream()
            .map(
                c ->
                    new Claim(
                        c.ordinal,
                        c.uid,
                        c.founding,
                        c.bytes,
                        c.isBound() ? c.bytes : 0,
                        c.canGrow(),
                        c.deleting,
                        true,
                        false,
                        false,
                        c.maker.storageClass,
                        c.maker == kube.set ? Claim.Origin.TEMPLATE : Claim.Origin.EARLIER_TEMPLATE,
                        c.created,
                        !c.maker.storageClass.equals(ModelKube.STATIC_CLASS),
                        c.spare,
                        c.abandonedBy,
                        c.uidMark))
            .toList(),
        tls(),
        kube.authority,
        kube.certificates,
        tasks(),
        kube.machines.placement(kube));
  }

  private Tasks tasks() {
    var withoutBackup =
        kube.pods.values().stream()
            .filter(p -> p.withoutBackup && p.startsIn < 0)
            .map(p -> p.uid)
            .collect(Collectors.toSet());
    return new Tasks(
        kube.backups.runs(kube.wanted.generation()),
        Map.of(),
        Optional.empty(),
        new Backups(
            Optional.of("s3://b").filter(_ -> kube.backups.wanted),
            kube.backups.writer(),
            false,
            Optional.empty(),
            Optional.empty(),
            withoutBackup,
            Backups.Leftover.HARMLESS,
            Duration.ZERO));
  }

  private Tls tls() {
    var issued = kube.certificates;
    return new Tls(
        kube.tls,
        kube.set == null ? Tls.Mode.OFF : kube.set.tls,
        kube.pods.values().stream().map(p -> p.tls).collect(Collectors.toSet()),
        true,
        "",
        kube.authority == 0
            ? Optional.empty()
            : Optional.of(certificates(Set.of(kube.authority), kube.authority, kube.names)),
        issued == null
            ? Optional.empty()
            : Optional.of(certificates(issued.trusted(), issued.issuer(), issued.names())),
        false,
        false);
  }

  /** Certificates that do not expire while the model runs. */
  private static Tls.Certificates certificates(Set<Integer> authorities, int issuer, int names) {
    return new Tls.Certificates(
        authorities.stream().map(a -> "CA " + a).collect(Collectors.toSet()),
        Set.of("CA " + issuer),
        "names " + names,
        Instant.EPOCH,
        Instant.parse("9999-01-01T00:00:00Z"));
  }

  /** Whether no node with TLS says that it uses other certificates than those that were seen. */
  private static Tls tls(Seen seen, List<Pod> pods) {
    var t = seen.tls;
    boolean inUse =
        seen.certificates != null
            && pods.stream()
                .filter(p -> p.revision().contains("TLS"))
                .flatMap(p -> p.node().stream())
                .allMatch(n -> n.certificates().equals(version(seen.certificates)));
    return new Tls(
        t.wanted(),
        t.template(),
        t.pods(),
        t.own(),
        t.trouble(),
        t.source(),
        t.issued(),
        inUse,
        false);
  }

  private static String version(ModelKube.Certificates certificates) {
    return certificates == null ? "" : Integer.toString(certificates.version());
  }

  /** Changes whenever a kubelet reports something else. */
  static String version(ModelPod pod) {
    return "%s %s %s".formatted(pod.running, pod.ready(), pod.deleting);
  }

  /**
   * The nodes are always asked now, by the addresses that the cache knows.
   *
   * @param late whether the cache is of a while ago. No users are read then, because they are
   *     changed only by rounds that have read everything anew.
   */
  private Facts facts(Seen seen, Instant now, boolean late) {
    var pods =
        seen.pods.stream()
            .map(
                p ->
                    new Pod(
                        p.ordinal(),
                        p.uid(),
                        p.version(),
                        p.revision(),
                        p.started(),
                        p.running(),
                        p.ready(),
                        p.deleting(),
                        p.leader(),
                        p.trouble(),
                        ask(p, now)))
            .toList();
    boolean led = pods.stream().anyMatch(p -> p.node().filter(NodeStatus::leads).isPresent());
    return new Facts(
        seen.wanted,
        seen.status,
        seen.set,
        pods,
        seen.claims,
        refusals(seen.wanted),
        List.of(),
        "",
        Instant.EPOCH,
        Instant.EPOCH,
        unavailableSince,
        tls(seen, pods),
        kube.auth.facts(seen.status.auth(), led && !late),
        kube.id(),
        seen.tasks,
        seen.placement);
  }

  private List<Refusal> refusals(Wanted wanted) {
    if (wanted.generation() != generation) {
      generation = wanted.generation();
      refused.clear();
    }
    return refused.entrySet().stream()
        .map(
            r ->
                new Refusal(
                    r.getKey(),
                    Refusal.Reason.REFUSED,
                    "says the model",
                    3,
                    !now.isBefore(r.getValue())))
        .toList();
  }

  private Answer ask(Pod known, Instant now) {
    var pod = kube.pods.get(known.ordinal());
    boolean there = pod != null && pod.uid.equals(known.uid()) && pod.running && pod.silentFor == 0;
    if (there && pod.opensItsData()) {
      unreachable.remove(known.uid());
      return word(pod, State.STARTING);
    }
    if (!there || pod.hiddenFor > 0) {
      return new Answer.Unreachable(unreachable.computeIfAbsent(known.uid(), u -> now));
    }
    unreachable.remove(known.uid());
    return status(pod, cache.status.position());
  }

  /** Of a node without a replica: what its identity tells. */
  private static NodeStatus word(ModelPod pod, State state) {
    var disk = pod.disk;
    return new NodeStatus(
        state,
        disk.incarnation,
        disk.member,
        disk.cluster,
        List.of(),
        0,
        0,
        false,
        0,
        0,
        0,
        0,
        "",
        false,
        List.of(),
        Optional.empty(),
        "1",
        Feature.NEWEST_COMMAND_VERSION,
        version(pod.certificates),
        List.of(),
        false,
        NodeStatus.Disk.UNKNOWN,
        Migration.Progress.NONE,
        Standby.NONE,
        pod.drain(),
        History.NONE);
  }

  private NodeStatus status(ModelPod pod, String seenPosition) {
    var disk = pod.disk;
    if (!pod.alive()) {
      return word(
          pod,
          disk.removed
              ? State.REMOVED
              : pod.restoring > 0 ? State.RESTORING : pod.joining ? State.JOINING : State.WAITING);
    }
    var config = disk.config();
    boolean voter = config != null && config.voters().stream().anyMatch(v -> v.id() == disk.member);
    return new NodeStatus(
        voter ? State.VOTER : State.LEARNER,
        disk.incarnation,
        disk.member,
        disk.cluster,
        config == null ? List.of() : config.ancestors(),
        disk.term,
        pod.leader,
        pod.leads() && ModelRaft.membersSettled(pod),
        disk.commit,
        0,
        disk.lastTerm(),
        disk.log.size(),
        "",
        false,
        config == null ? List.of() : raft.alarms,
        Optional.of(Duration.ofSeconds(pod.silence)),
        "1",
        Feature.NEWEST_COMMAND_VERSION,
        version(pod.certificates),
        config == null ? List.of() : members(pod, config),
        false,
        NodeStatus.Disk.UNKNOWN,
        Migration.Progress.NONE,
        Standby.NONE,
        pod.drain(),
        raft.history(pod, seenPosition));
  }

  private static List<Member> members(ModelPod pod, Config config) {
    return config.members().stream()
        .map(
            m ->
                new Member(
                    m.id(),
                    m.ordinal(),
                    "pod-" + m.ordinal() + ":2380",
                    m.learner(),
                    m.incarnation(),
                    pod.leads() && pod.heard.contains(m.id()) ? pod.disk.commit : 0,
                    pod.leads() && pod.heard.contains(m.id())))
        .toList();
  }

  /**
   * Carries a step out as the real one would.
   *
   * @return version of the status that a report may replace
   */
  private long act(Step step, long version, boolean interrupted) {
    try {
      switch (step) {
        case Step.Wait _ -> {
          return version;
        }
        case Step.ApplyChildren apply -> {
          if (cache.wanted.children().startsWith(Scenario.REFUSED)) {
            refused.put(apply.toString(), now.plusSeconds(20));
          } else {
            apply(apply, interrupted);
          }
        }
        case Step.CreateAuthority _ -> {
          if (cache.authority == kube.authority) {
            kube.createAuthority();
          }
        }
        case Step.ApplyCertificates(boolean renewed) -> {
          if (cache.certificates == kube.certificates && !interrupted) {
            certify(renewed);
          }
        }
        case Step.CreatePassword(var user) -> kube.auth.createPassword(user);
        case Step.ApplyUserSecret(var user) -> kube.auth.createPassword(user);
        case Step.AuthChange change -> kube.auth.act(change, interrupted);
        case Step.RecordAuth(var managed) -> {
          if (version == kube.statusVersion) {
            kube.writeStatus(kube.status.withAuth(managed));
            return kube.statusVersion;
          }
        }
        case Step.RecordFounding(var founding) -> {
          return found(founding, version);
        }
        case Step.AdoptFounding(var founding) -> {
          return found(founding, version);
        }
        case Step.MarkFounding(var founding, boolean set, var claims) ->
            mark(founding, set, claims, interrupted);
        case Step.Bootstrap(int ordinal, var founding, boolean snapshot) ->
            raft.bootstrap(
                node(ordinal),
                founding.clusterId(),
                founding.incarnation(),
                snapshot,
                cache.wanted.founding());
        case Step.Join(int ordinal, _, _) -> raft.join(node(ordinal));
        case Step.Promote(long cluster, long member) -> raft.promote(cluster, member);
        case Step.Remove(long cluster, long member, _, _) -> raft.remove(cluster, member);
        case Step.Transfer(long cluster, long to, _, _) -> raft.transfer(cluster, to);
        case Step.Drain(int ordinal, long member) -> node(ordinal).beginDrain(member);
        case Step.SetAside(int ordinal, long member) -> raft.setAside(node(ordinal), member);
        case Step.DeletePod(int ordinal, var uid, var read, _) -> {
          var pod = kube.pods.get(ordinal);
          if (pod != null && pod.uid.equals(uid) && read.equals(version(pod))) {
            kube.delete(pod);
          }
        }
        case Step.ForceDeletePod(int ordinal, var uid) -> {
          var pod = kube.pods.get(ordinal);
          if (pod != null && pod.uid.equals(uid)) {
            kube.pods.remove(ordinal);
          }
        }
        case Step.DeleteClaim(var claim, _) -> find(claim).ifPresent(c -> c.deleting = true);
        case Step.MarkSpare(var claim, boolean spare) ->
            find(claim).ifPresent(c -> c.spare = spare);
        case Step.MarkAbandoned(var claim, long cluster) ->
            find(claim).ifPresent(c -> c.abandonedBy = cluster);
        case Step.MarkClaimUids(var claims) ->
            claims.stream()
                .limit(interrupted ? claims.size() / 2 : claims.size())
                .forEach(id -> find(id).ifPresent(c -> c.uidMark = Claim.UidMark.OWN));
        case Step.SkipRevisions(long cluster) -> {
          raft.skipRevisions(cluster);
          skipped = true;
        }
        case Step.RecordSkip _ -> skipped = true;
        case Step.GrowVolume(var claim, long bytes) -> find(claim).ifPresent(c -> c.bytes = bytes);
        case Step.RenewStatefulSet _ -> kube.set = null;
        case Step.RecordRecovery(var recovery) -> {
          if (version != kube.statusVersion) {
            return version;
          }
          kube.writeStatus(kube.status.with(recovery));
          if (!interrupted && kube.set != null) {
            kube.set.recovery = Optional.of(recovery);
          }
          return kube.statusVersion;
        }
        case Step.Recover(var recovery) ->
            raft.recover(
                node(recovery.survivor()), recovery.member(), recovery.from(), recovery.to());
        case Step.LabelLeader(int ordinal) ->
            kube.pods.values().forEach(p -> p.leaderLabel = p.ordinal == ordinal);
        case Step.StopPod(int ordinal, int sizeBefore) -> scale(ordinal, sizeBefore);
        case Step.Wake(int size) -> scale(size, 0);
        case Step.StartTask(var task) -> kube.backups.start(task, cache.wanted.generation());
        case Step.DeleteTask(var task) -> kube.backups.delete(task);
        case Step.Demote _, Step.Introduce _ ->
            throw new AssertionError("no spec of the model asks for " + step);
      }
    } catch (ModelRaft.Refused e) {
      return version;
    }
    return version;
  }

  private ModelPod node(int ordinal) throws ModelRaft.Refused {
    var pod = kube.pods.get(ordinal);
    if (pod == null || !pod.running || pod.hiddenFor > 0 || pod.silentFor > 0) {
      throw new ModelRaft.Refused("not reached");
    }
    return pod;
  }

  private Optional<ModelKube.Claim> find(ClaimId id) {
    return Optional.ofNullable(kube.claims.get(id.ordinal())).filter(c -> c.uid.equals(id.uid()));
  }

  private void certify(boolean renewed) {
    var before = cache.certificates;
    var trusted = new TreeSet<>(Set.of(cache.authority));
    if (before != null) {
      trusted.addAll(renewed ? Set.of(before.issuer()) : before.trusted());
    }
    kube.certificates =
        new ModelKube.Certificates(
            before == null ? 1 : before.version() + 1,
            trusted,
            renewed ? cache.authority : before.issuer(),
            renewed ? kube.names : before.names());
  }

  private boolean isSetAsSeen() {
    return kube.set != null && kube.set.version == cache.setVersion && look().set.equals(cache.set);
  }

  private void scale(int size, int mark) {
    if (isSetAsSeen()) {
      if (mark > 0 && kube.set.sizeBeforeHibernation == 0) {
        Checks.hibernates(raft, cache.wanted);
      }
      kube.set.version++;
      kube.set.replicas = size;
      kube.set.sizeBeforeHibernation = mark;
    }
  }

  private void apply(Step.ApplyChildren apply, boolean interrupted) {
    if (conflicts(apply)) {
      return;
    }
    if (kube.set == null) {
      kube.set = new ModelKube.Set();
      kube.set.tls = apply.tls();
      kube.set.volumeBytes = apply.volumeBytes();
      kube.set.storageClass = cache.wanted.storageClass();
    } else if (kube.set.tls != apply.tls() && kube.set.version != cache.setVersion) {
      return;
    }
    kube.set.version++;
    kube.set.replicas = apply.size();
    if (interrupted) {
      return;
    }
    var children =
        apply.snapshot()
            ? cache.wanted.founding().orElseThrow().children()
            : cache.wanted.children();
    if (!kube.set.children.equals(children) || kube.set.tls != apply.tls()) {
      kube.set.children = children;
      kube.set.tls = apply.tls();
      kube.set.settled = false;
    }
    kube.set.snapshot = apply.snapshot();
  }

  private long found(Founding founding, long version) {
    if (version != kube.statusVersion) {
      return version;
    }
    kube.writeStatus(kube.status.with(founding));
    return kube.statusVersion;
  }

  private void mark(Founding founding, boolean set, List<ClaimId> claims, boolean interrupted) {
    if (set && kube.set != null) {
      kube.set.founding = Optional.of(founding);
    }
    var done = interrupted ? claims.subList(0, claims.size() / 2) : claims;
    done.forEach(id -> find(id).ifPresent(c -> c.founding = Optional.of(founding)));
  }
}
