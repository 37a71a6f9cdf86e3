package dev.kelvin.sim;

import dev.kelvin.checker.Violation;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Quorum;
import dev.kelvin.sim.Histories.Applied;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Says which entries may be lost after some disks have gone back at once. An entry may be lost if
 * all who had it went back. Any entry may be lost if a member that went back has counted before a
 * witness could tell it so.
 */
final class LossOracle {
  /** A member that went back, and has not noticed it. */
  private static final class Forgetful {
    private final Predicate<SimNode> isWitness;
    private List<SimNode> witnesses = List.of();

    /** The witnesses that it could reach when it started. */
    private List<Life> reachable = List.of();

    private long faultsAtStart;
    private boolean countedUnwarned;

    private Forgetful(Predicate<SimNode> isWitness) {
      this.isWitness = isWitness;
    }
  }

  private final World world;
  private final Map<SimNode, Forgetful> forgetful = new HashMap<>();
  private final Set<SimNode> wentBack = new HashSet<>();
  private final Set<SimNode> abstained = new HashSet<>();
  private final Set<Applied> lostEarlier;
  private final Set<Applied> mustSurvive = new HashSet<>();
  private int knownEntries;
  private boolean skipped;
  private boolean unnoticeable;

  /**
   * @param lostEarlier the entries that earlier faults have cost
   */
  LossOracle(World world, Set<Applied> lostEarlier) {
    this.world = world;
    this.lostEarlier = lostEarlier;
  }

  /** A node has the disk of a copy now. Who has stored a later save of it is a witness. */
  void wentBack(SimNode node, Watermark copied) {
    wentBack(
        node,
        other -> {
          var seen = other.volume().witnessRecord().getSeenMap().get(node.member());
          return seen != null
              && (seen.getRun() > copied.getRun()
                  || (seen.getRun() == copied.getRun() && seen.getSaves() > copied.getSaves()));
        });
  }

  void wentBack(SimNode node, Predicate<SimNode> isWitness) {
    forgetful.put(node, new Forgetful(isWitness));
    wentBack.add(node);
  }

  /** All disks that go back have done so. */
  void begin() {
    forgetful
        .values()
        .forEach(
            member ->
                member.witnesses = world.machines().stream().filter(member.isWitness).toList());
    var all = world.histories().all();
    knownEntries = all.size();
    if (wentBack.size() < Quorum.majority(world.voters().size())) {
      all.stream().filter(entry -> !lostEarlier.contains(entry)).forEach(mustSurvive::add);
    }
    world.machines().forEach(node -> node.volume().tip().history().forEach(mustSurvive::add));
  }

  void started(SimNode node) {
    var member = forgetful.get(node);
    if (member != null) {
      member.faultsAtStart = world.tally().of(SimEvent.FAULTS);
      member.reachable =
          world.machines().stream()
              .filter(
                  other ->
                      !other.equals(node) && other.serving() && member.witnesses.contains(other))
              .filter(other -> world.network().isFairBetween(node.place(), other.place()))
              .map(SimNode::life)
              .toList();
    }
  }

  void abstains(SimNode node) {
    abstained.add(node);
  }

  /** It no longer abstains. */
  void readmitted(SimNode node) {
    forgetful.remove(node);
  }

  void skipsRevisions() {
    skipped = true;
  }

  /** A message has reached another node. */
  void arrived(PeerMessage message, SimNode to) {
    var from = world.machineOf(message.from());
    var member = forgetful.get(from);
    if (member == null
        || !from.running()
        || !counts(message)
        || from.life().replica.standing().abstention().isPresent()) {
      return;
    }
    boolean warned =
        member.witnesses.contains(to)
            || (member.faultsAtStart == world.tally().of(SimEvent.FAULTS)
                && member.reachable.stream().anyMatch(Life::lives));
    member.countedUnwarned |= !warned;
  }

  private static boolean counts(PeerMessage message) {
    return switch (message) {
      case Consensus(Message.VoteResponse vote, _) -> vote.granted() && !vote.preVote();
      case Consensus(Message.VoteRequest request, _) -> !request.preVote();
      case Consensus(Message.AppendResponse response, _) -> response.accepted();
      default -> false;
    };
  }

  void applied(Applied entry) {
    mustSurvive.add(entry);
    if (world.histories().all().size() > knownEntries && !skipped) {
      unnoticeable |= forgetful.values().stream().anyMatch(member -> member.countedUnwarned);
    }
  }

  /**
   * Checks the history on which the cluster has come to rest.
   *
   * @return all entries that are lost
   */
  Set<Applied> check(Applied last) {
    var kept = last.history().collect(Collectors.toSet());
    var lost = world.histories().all().stream().filter(entry -> !kept.contains(entry)).toList();
    var lostNow = lost.stream().filter(entry -> !lostEarlier.contains(entry)).toList();
    if (unnoticeable) {
      world.tally().count(SimEvent.UNNOTICEABLE);
      return Set.copyOf(lost);
    }
    for (var entry : lostNow) {
      if (mustSurvive.contains(entry)) {
        throw new Violation(
            "acknowledged write", "entry " + entry.index + " was applied, and is lost");
      }
    }
    if (!lostNow.isEmpty()) {
      world.tally().count(SimEvent.LOST_BY_ALL);
      long fork = lostNow.getFirst().index;
      if (kept.stream().noneMatch(entry -> entry.index >= fork && entry.skipsRevisions)) {
        throw new Violation(
            "revisions", "no revisions are skipped after the loss of entry " + fork);
      }
    }
    for (var node : abstained) {
      if (!wentBack.contains(node) && lostEarlier.isEmpty()) {
        throw new Violation("abstention", node.name() + " has abstained, but its disk was intact");
      }
    }
    return Set.copyOf(lost);
  }
}
