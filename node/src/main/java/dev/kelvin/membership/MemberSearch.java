package dev.kelvin.membership;

import dev.kelvin.config.NodeConfig;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.task.RepeatedWarning;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Finds members that are not at the address in this node's list. A member announces a new address
 * through the leader, which fails if the two have moved without hearing of each other.
 *
 * <p>A round asks who is at the listed addresses, at those in this node's options or in the last
 * call of {@code Care.Join}, and at those in the lists of the members that answered the round
 * before. Thread-safe.
 */
public final class MemberSearch {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** Others may not have started yet, so the first rounds without a member cause no warning. */
  private static final int PATIENT_ROUNDS = 3;

  /** Asks the node at an address for its status. Without one, it gives the reason. */
  public interface Question {
    void ask(PeerAddress address, Consumer<StatusResponse> answer, Consumer<String> failure);
  }

  private final long self;
  private final Supplier<ClusterState> cluster;
  private final NodeConfig config;
  private final Question question;
  private final BiConsumer<Long, PeerAddress> whenFound;

  private List<PeerAddress> hints = List.of();
  private int openQuestions;

  /** The answers of the current round that came from other members of this cluster. */
  private final Map<PeerAddress, StatusResponse> answers = new HashMap<>();

  /** Where the members are that answered in the last complete round. */
  private final Map<Long, PeerAddress> found = new HashMap<>();

  /** The addresses of the current round at which nobody answered, with the reasons. */
  private final Map<String, String> failures = new TreeMap<>();

  /** Number of rounds in a row in which no other member has answered. */
  private int fruitlessRounds;

  private final RepeatedWarning warning = new RepeatedWarning();

  /**
   * @param whenFound gets each member that has answered, and its address
   */
  public MemberSearch(
      long self,
      Supplier<ClusterState> cluster,
      NodeConfig config,
      Question question,
      BiConsumer<Long, PeerAddress> whenFound) {
    this.self = self;
    this.cluster = cluster;
    this.config = config;
    this.question = question;
    this.whenFound = whenFound;
  }

  /** Has the next rounds ask at these addresses too, instead of those that were given before. */
  public synchronized void alsoAt(List<PeerAddress> addresses) {
    hints = List.copyOf(addresses);
  }

  /** Starts a round, unless one is under way. Returns at once. */
  public void start() {
    for (var address : begin()) {
      question.ask(address, status -> heard(address, status), reason -> failed(address, reason));
    }
  }

  /**
   * Whether this member must give up its listed address for a moment. Members that have exchanged
   * their addresses would otherwise wait for each other. The one with the lowest ID gives way.
   */
  public synchronized boolean shouldGiveWay() {
    var holders = new HashMap<PeerAddress, Long>();
    cluster.get().members().forEach(m -> listed(m).ifPresent(at -> holders.put(at, m.id())));
    var holder = advertised().map(holders::remove).orElse(null);
    if (holder == null || holder == self) {
      return false;
    }
    while (holder != null && holder > self) {
      holder = holders.remove(found.get(holder));
    }
    return holder != null && holder == self;
  }

  private synchronized Set<PeerAddress> begin() {
    if (openQuestions > 0) {
      return Set.of();
    }
    var addresses = new HashSet<>(config.join());
    addresses.addAll(config.initialMembers());
    addresses.addAll(hints);
    cluster.get().members().forEach(m -> listed(m).ifPresent(addresses::add));
    for (var answer : answers.values()) {
      for (var member : answer.getMembersList()) {
        PeerAddress.first(member.getPeerUrlsList()).ifPresent(addresses::add);
      }
    }
    answers.clear();
    failures.clear();
    openQuestions = addresses.size();
    return addresses;
  }

  private synchronized void heard(PeerAddress address, StatusResponse status) {
    if (status.getClusterId() == cluster.get().id() && status.getMemberId() != self) {
      answers.put(address, status);
    }
    closeQuestion();
  }

  private synchronized void failed(PeerAddress address, String reason) {
    failures.put(address.authority(), reason);
    closeQuestion();
  }

  private void closeQuestion() {
    if (--openQuestions > 0) {
      return;
    }
    var known = cluster.get();
    found.clear();
    known.members().forEach(m -> locate(m).ifPresent(at -> found.put(m.id(), at)));
    found.forEach(whenFound);
    fruitlessRounds = answers.isEmpty() && known.members().size() > 1 ? fruitlessRounds + 1 : 0;
    if (fruitlessRounds >= PATIENT_ROUNDS) {
      known.member(self).flatMap(MemberSearch::listed).ifPresent(this::adviseIfMoved);
    }
  }

  /**
   * Returns a member's listed address if it has answered there, otherwise the one that it
   * advertises. The address that was asked may be that of a load balancer.
   */
  private Optional<PeerAddress> locate(Member member) {
    return listed(member)
        .filter(at -> answers.containsKey(at) && answers.get(at).getMemberId() == member.id())
        .or(
            () ->
                answers.values().stream()
                    .filter(status -> status.getMemberId() == member.id())
                    .findAny()
                    .flatMap(status -> PeerAddress.first(List.of(status.getPeerUrl()))));
  }

  private void adviseIfMoved(PeerAddress listed) {
    var other = advertised().filter(at -> !at.authority().equals(listed.authority()));
    if (other.isPresent() && warning.due()) {
      LOG.warnf(
          "this member is listed at %s, advertises %s, and reaches no other member. If they have moved, start each node with the new addresses of all in --join or --initial-cluster",
          listed, other.get());
      failures.forEach((address, reason) -> LOG.warnf("asked at %s: %s", address, reason));
    }
  }

  private Optional<PeerAddress> advertised() {
    return PeerAddress.first(config.advertisedAddresses().peerUrlsOf(self, cluster.get()));
  }

  private static Optional<PeerAddress> listed(Member member) {
    return PeerAddress.first(member.peerUrls());
  }
}
