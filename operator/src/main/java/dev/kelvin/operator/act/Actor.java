package dev.kelvin.operator.act;

import com.google.common.collect.Comparators;
import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PeerToken;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.report.Records;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.proto.care.Snapshot;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Carries out the step of a round. The step contains the UID, version, incarnation or cluster ID of
 * its target. If the target has another one by now, it refuses the step. Thread-safe.
 */
public final class Actor {
  private final Objects objects;
  private final AdminClient admin;
  private final Reporter reporter;

  public Actor(Objects objects, AdminClient admin, Reporter reporter) {
    this.objects = objects;
    this.admin = admin;
    this.reporter = reporter;
  }

  /**
   * The result of a step.
   *
   * @param cluster the KvCluster as it was read, or as the step's write returned it
   * @param recorded what the status records now, or is to record at the end of the round
   */
  public record Outcome(KvCluster cluster, Recorded recorded) {}

  /**
   * Carries out the step of a decision.
   *
   * @throws AdminException if a node refuses or does not answer. It may have carried out the step
   *     anyway.
   * @throws io.fabric8.kubernetes.client.KubernetesClientException if the API server refuses. 404
   *     and 409 mean that the step was based on outdated facts.
   */
  public Outcome act(Observation seen, Facts facts, Decision decision, Instant now)
      throws AdminException {
    var step = decision.step();
    var recorded = recorded(facts.recorded(), step);
    var cluster = seen.cluster();
    if (!recorded.equals(facts.recorded())) {
      cluster = reporter.status(cluster, facts, recorded, decision, now);
    }
    var names = new Names(facts.wanted().name(), cluster.getMetadata().getNamespace());
    switch (step) {
      case Step.Wait _ -> {
        if (!facts.wanted().paused()) {
          objects.keepAuthority(seen);
          objects.markRecords(seen, facts);
          if (seen.pods().stream().anyMatch(PeerToken::isMounted)
              && seen.answers().values().stream().anyMatch(Answer.Unreachable.class::isInstance)) {
            // Closed nodes do not answer if somebody has deleted the token.
            objects.peerToken(seen);
          }
        }
      }
      case Step.RecordFounding _, Step.AdoptFounding _, Step.RecordAuth _ -> {
        // The status is already written, and nothing else has to be done.
      }
      case Step.ApplyChildren(int size, long volumeBytes, boolean snapshot, var tls) ->
          objects.apply(seen, new Shape(size, volumeBytes, snapshot, tls));
      case Step.CreateAuthority _ -> objects.write(seen, Issuance.authority(seen, now));
      case Step.ApplyCertificates(boolean renewed) -> {
        Issuance.certificates(seen, renewed, now).forEach(s -> objects.write(seen, s));
        objects.announceCertificates(seen, now);
      }
      case Step.CreatePassword(var user) -> objects.write(seen, Accounts.password(cluster, user));
      case Step.ApplyUserSecret(var user) -> objects.writeUserSecret(seen, user);
      case Step.AuthChange change -> Accounts.change(admin, seen.auth(), change);
      case Step.MarkFounding(var founding, boolean statefulSet, var claims) -> {
        if (statefulSet) {
          objects.annotateStatefulSet(seen, Map.of(Names.FOUNDING, Records.mark(founding)));
        }
        for (var claim : claims) {
          objects.annotateClaim(names, claim, Map.of(Names.FOUNDING, Records.mark(founding)));
        }
      }
      case Step.MarkClaimUids(var claims) -> objects.markUids(names, claims);
      case Step.SkipRevisions(long id) -> {
        admin.skipRevisions(voter(seen, facts, id, 0), id);
        recorded = skipped(facts, now);
      }
      case Step.RecordSkip _ -> recorded = skipped(facts, now);
      case Step.RecordRecovery(var recovery) -> {
        if (seen.statefulSet() != null) {
          objects.annotateStatefulSet(seen, Map.of(Names.RECOVERY, Records.mark(recovery)));
        }
      }
      case Step.Bootstrap(int ordinal, var founding, boolean snapshot) -> {
        for (var claim : facts.claims()) {
          if (claim.inherited()) {
            objects.annotateClaim(
                names,
                new Step.ClaimId(claim.ordinal(), claim.uid()),
                Map.of(Names.FOUNDER, cluster.getMetadata().getUid()));
          }
        }
        admin.bootstrap(
            node(seen, ordinal),
            founding.clusterId(),
            founding.incarnation(),
            snapshot ? Optional.of(snapshot(cluster)) : Optional.empty(),
            rootPassword(seen));
      }
      case Step.Join(int ordinal, long incarnation, var members) ->
          admin.join(node(seen, ordinal), incarnation, members);
      case Step.Introduce(var ordinals) -> {
        var addresses =
            ordinals.stream().map(o -> names.host(names.pod(o)) + ":" + Names.PEER_PORT).toList();
        for (int ordinal : ordinals) {
          long incarnation = facts.pod(ordinal).flatMap(Pod::node).orElseThrow().incarnation();
          admin.join(node(seen, ordinal), incarnation, addresses);
        }
      }
      case Step.Promote(long id, long member) ->
          admin.promote(voter(seen, facts, id, 0), id, member);
      case Step.Remove(long id, long member, _, _) ->
          admin.remove(voter(seen, facts, id, member), id, member);
      case Step.Transfer(long id, long to, _, _) ->
          admin.transfer(voter(seen, facts, id, 0), id, to);
      case Step.Drain(int ordinal, long member) -> admin.drain(node(seen, ordinal), member);
      case Step.SetAside(int ordinal, long member) -> admin.setAside(node(seen, ordinal), member);
      case Step.Recover(var r) ->
          admin.recover(node(seen, r.survivor()), r.member(), r.from(), r.to(), bump(cluster));
      case Step.DeletePod(int ordinal, var uid, var version, _) -> {
        if (isBudgeted(facts, decision.budget(), ordinal)) {
          objects.evictPod(names, ordinal, uid, version);
        } else {
          objects.deletePod(names, ordinal, uid, version);
        }
      }
      case Step.StopPod(int ordinal, int sizeBefore) ->
          objects.scale(seen, ordinal, Integer.toString(sizeBefore));
      case Step.Wake(int size) -> objects.scale(seen, size, null);
      case Step.ForceDeletePod(int ordinal, var uid) -> objects.forceDeletePod(names, ordinal, uid);
      case Step.DeleteClaim(var claim, _) -> objects.deleteClaim(names, claim);
      case Step.MarkSpare(var claim, boolean spare) ->
          objects.annotateClaim(
              names, claim, Collections.singletonMap(Names.SPARE, spare ? "true" : null));
      case Step.MarkAbandoned(var claim, long id) ->
          objects.annotateClaim(
              names,
              claim,
              Collections.singletonMap(Names.ABANDONED, id == 0 ? null : Records.hex(id)));
      case Step.GrowVolume(var claim, long bytes) -> objects.growClaim(names, claim, bytes);
      case Step.RenewStatefulSet _ -> objects.orphanStatefulSet(seen);
      case Step.LabelLeader(int ordinal) -> objects.labelLeader(seen, ordinal);
      case Step.Demote(long id, _) ->
          admin.demote(voter(seen, facts, id, 0), id, standbyPassword(seen));
      case Step.StartTask(var task) -> objects.startTask(seen, task);
      case Step.DeleteTask(var task) -> objects.deleteTask(seen, task);
    }
    return new Outcome(cluster, recorded);
  }

  /**
   * Whether to evict a pod instead of deleting it, so that the disruption budget applies.
   *
   * <p>A pod that is not ready is deleted, because it may be the one that has to be repaired. A pod
   * is also deleted if no more pods are ready than the budget requires, because it would never
   * allow an eviction. This happens if some voters are not pods: the budget does not count them as
   * ready.
   */
  private static boolean isBudgeted(Facts facts, int budget, int ordinal) {
    long ready = facts.pods().stream().filter(Pod::ready).count();
    return budget > 0 && ready > budget && facts.pod(ordinal).filter(Pod::ready).isPresent();
  }

  /** What the status records after a step. */
  static Recorded recorded(Recorded before, Step step) {
    return switch (step) {
      case Step.RecordFounding(var founding) -> before.with(founding);
      case Step.AdoptFounding(var founding) -> before.with(founding);
      case Step.RecordRecovery(var recovery) -> before.with(recovery);
      case Step.RecordAuth(var managed) -> before.withAuth(managed);
      default -> before;
    };
  }

  /** The skip covers the present claims, even if the API server's clock is ahead. */
  private static Recorded skipped(Facts facts, Instant now) {
    return facts
        .recorded()
        .skippedAt(facts.claims().stream().map(Claim::created).reduce(now, Comparators::max));
  }

  /** The snapshot that the spec names, with its path in the pod. */
  private static Snapshot snapshot(KvCluster cluster) {
    if (Effective.of(cluster).fromBackup().isPresent()) {
      return Snapshot.newBuilder().setPath(Names.RESTORED_PATH).build();
    }
    var from = Effective.of(cluster).fromSnapshot().orElseThrow();
    var snapshot =
        Snapshot.newBuilder()
            .setPath(Names.SNAPSHOT_PATH + "/" + from.path())
            .setMarkCompacted(Boolean.TRUE.equals(from.markCompacted()));
    Optional.ofNullable(from.bumpRevision()).ifPresent(snapshot::setBumpRevision);
    return snapshot.build();
  }

  private static Optional<Long> bump(KvCluster cluster) {
    return Optional.ofNullable(Effective.of(cluster).spec().recovery())
        .map(recovery -> recovery.bumpRevision());
  }

  /** Returns an empty one only if the spec asks for no users. */
  private static String rootPassword(Observation seen) {
    if (Effective.of(seen.cluster()).auth().isEmpty()) {
      return "";
    }
    return password(seen, Auth.ROOT)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "root's password cannot be read: " + seen.auth().trouble()));
  }

  /** Without the Secret, a standby keeps the password that root has now. */
  private static String standbyPassword(Observation seen) {
    return Effective.of(seen.cluster()).auth().flatMap(_ -> password(seen, Auth.ROOT)).orElse("");
  }

  private static Optional<String> password(Observation seen, String user) {
    return Optional.ofNullable(seen.auth().passwords().known().get(user));
  }

  /** The address of a node, with what the operator shows where its certificate is not enough. */
  private AdminAddress node(Observation seen, int ordinal) throws AdminException {
    var bare =
        seen.podAt(ordinal)
            .flatMap(seen::address)
            .orElseThrow(() -> AdminException.noAddress("pod " + ordinal));
    var address =
        seen.pods().stream().anyMatch(PeerToken::isMounted)
            ? objects.peerToken(seen).map(token -> bare.showing("Bearer", token)).orElse(bare)
            : bare;
    // The pods of an earlier operator have no token.
    return Effective.of(seen.cluster()).tlsMode() != Mode.OFF
            || seen.pods().stream().allMatch(PeerToken::isMounted)
        ? address
        : password(seen, Auth.OPERATOR)
            .map(password -> address.showing("Basic", Auth.OPERATOR + ":" + password))
            .orElse(address);
  }

  /**
   * The address of a node that accepts a change of the cluster: the leader, or any voter, which
   * forwards the call.
   *
   * @param not member that must not be called; 0 for none
   */
  private AdminAddress voter(Observation seen, Facts facts, long cluster, long not)
      throws AdminException {
    var pod =
        facts.pods().stream()
            .filter(
                p ->
                    p.node()
                        .filter(n -> n.state() == NodeStatus.State.VOTER && !n.abstains())
                        .filter(n -> n.cluster() == cluster && n.member() != not)
                        .isPresent())
            .max(Comparator.comparing(Actor::leads));
    return node(seen, pod.map(Pod::ordinal).orElseThrow(() -> AdminException.noAddress("a voter")));
  }

  private static boolean leads(Pod pod) {
    return pod.node().filter(NodeStatus::leads).isPresent();
  }
}
