package dev.kelvin.membership;

import dev.kelvin.config.NodeConfig;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.ClusterState;
import dev.kelvin.store.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Finds members that are not at the address in this node's list. A member announces a new address
 * through the leader, which fails if the two have moved without hearing of each other.
 *
 * <p>A round asks who is at the listed addresses, at those in this node's options, and at those in
 * the lists of the members that answered the round before. Thread-safe.
 */
public final class MemberSearch {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private final long self;
  private final NodeConfig config;
  private final BiConsumer<PeerAddress, Consumer<Optional<StatusResponse>>> question;
  private final Consumer<Map<Long, PeerAddress>> whenDone;

  private int openQuestions;

  /** The answers of the current round that came from other members of this cluster. */
  private final Map<PeerAddress, StatusResponse> answers = new HashMap<>();

  private Map<Long, PeerAddress> moved = Map.of();
  private boolean advised;

  /**
   * @param question asks the node at an address for its status; the answer is empty without one
   * @param whenDone gets the members that have moved, with the addresses that they advertise now
   */
  public MemberSearch(
      long self,
      NodeConfig config,
      BiConsumer<PeerAddress, Consumer<Optional<StatusResponse>>> question,
      Consumer<Map<Long, PeerAddress>> whenDone) {
    this.self = self;
    this.config = config;
    this.question = question;
    this.whenDone = whenDone;
  }

  /** Starts a round, unless one is under way. Returns at once. */
  void start(ClusterState cluster) {
    for (var address : begin(cluster)) {
      question.accept(address, answer -> heard(cluster, address, answer));
    }
  }

  /**
   * Whether this member should give up its listed address, because another one has moved there.
   * Members that have exchanged addresses would otherwise wait for each other. They never all give
   * way, so some of them can be found after a restart.
   */
  synchronized boolean shouldGiveWay(Member own) {
    var listed = PeerAddress.first(own.peerUrls()).orElse(null);
    return moved.entrySet().stream()
        .anyMatch(other -> other.getValue().equals(listed) && other.getKey() > self);
  }

  private synchronized Set<PeerAddress> begin(ClusterState cluster) {
    if (openQuestions > 0) {
      return Set.of();
    }
    var addresses = new HashSet<>(config.join());
    addresses.addAll(config.initialMembers());
    cluster.members().forEach(m -> PeerAddress.first(m.peerUrls()).ifPresent(addresses::add));
    for (var answer : answers.values()) {
      for (var member : answer.getMembersList()) {
        PeerAddress.first(member.getPeerUrlsList()).ifPresent(addresses::add);
      }
    }
    addresses.addAll(moved.values());
    answers.clear();
    openQuestions = addresses.size();
    return addresses;
  }

  private synchronized void heard(
      ClusterState cluster, PeerAddress address, Optional<StatusResponse> answer) {
    answer
        .filter(status -> status.getClusterId() == cluster.id() && status.getMemberId() != self)
        .ifPresent(status -> answers.put(address, status));
    if (--openQuestions > 0) {
      return;
    }
    var found = new HashMap<Long, PeerAddress>();
    for (var member : cluster.members()) {
      newAddress(member).ifPresent(now -> found.put(member.id(), now));
    }
    found.forEach(
        (member, now) -> {
          if (!now.equals(moved.get(member))) {
            LOG.infof("member %016x has moved to %s", member, now);
          }
        });
    moved = Map.copyOf(found);
    whenDone.accept(moved);
    if (answers.isEmpty()) {
      cluster.member(self).ifPresent(this::adviseIfMoved);
    }
  }

  /**
   * Returns the address that a member advertises, unless it has answered at the listed one. The
   * address that was asked is of no use, because it may be that of a load balancer.
   */
  private Optional<PeerAddress> newAddress(Member member) {
    var listed = PeerAddress.first(member.peerUrls());
    if (listed.map(answers::get).filter(s -> s.getMemberId() == member.id()).isPresent()) {
      return Optional.empty();
    }
    return answers.values().stream()
        .filter(status -> status.getMemberId() == member.id())
        .findAny()
        .flatMap(status -> PeerAddress.first(List.of(status.getPeerUrl())))
        .filter(now -> !listed.equals(Optional.of(now)));
  }

  private void adviseIfMoved(Member own) {
    var url = config.advertisedAddresses().peerUrl();
    if (!advised && !own.peerUrls().contains(url)) {
      advised = true;
      LOG.warnf(
          "this member has moved from %s to %s, and reaches no other member. If they have moved too, restart this node with --join and the new address of one of them",
          String.join(", ", own.peerUrls()), url);
    }
  }
}
