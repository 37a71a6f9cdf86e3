package dev.kelvin.admin;

import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the leader and the address of its JSON port, for clients that ask. The address is not
 * replicated, so this node asks the leader. It keeps the answer as long as the same member leads in
 * the same term. Thread-safe.
 */
public final class LeaderAddresses {
  /**
   * The member that leads.
   *
   * @param jsonAddress HOST:PORT of its JSON port; empty if it has none or did not respond
   */
  public record Leader(long id, String name, String jsonAddress) {}

  /**
   * The leader, as far as this node knows.
   *
   * @param leader 0 if there is none
   */
  public record Standing(long leader, long term) {}

  /** Asks a member for its status. The answer is empty if it does not respond. */
  public interface Question {
    void ask(Member member, Consumer<Optional<StatusResponse>> answer);
  }

  private final Supplier<Standing> standing;
  private final Supplier<ClusterState> cluster;
  private final Question question;
  private Standing known = new Standing(0, 0);
  private Leader answer;

  /** The callers that wait for a leader's response. */
  private final Map<Standing, List<Consumer<Optional<Leader>>>> waiting = new HashMap<>();

  public LeaderAddresses(
      Supplier<Standing> standing, Supplier<ClusterState> cluster, Question question) {
    this.standing = standing;
    this.cluster = cluster;
    this.question = question;
  }

  /**
   * Finds the leader and the address of its JSON port. Returns at once.
   *
   * @param told called once, on any thread; empty if there is no leader
   */
  public void ask(Consumer<Optional<Leader>> told) {
    var now = standing.get();
    var member = cluster.get().member(now.leader());
    if (member.isEmpty()) {
      told.accept(Optional.empty());
      return;
    }
    Leader cached = null;
    synchronized (this) {
      if (now.equals(known)) {
        cached = answer;
      } else {
        var callers = waiting.computeIfAbsent(now, _ -> new ArrayList<>());
        callers.add(told);
        if (callers.size() > 1) {
          return;
        }
      }
    }
    if (cached != null) {
      told.accept(Optional.of(cached));
      return;
    }
    question.ask(member.get(), said -> heard(now, member.get().name(), said));
  }

  private void heard(Standing then, String name, Optional<StatusResponse> said) {
    var leader =
        new Leader(then.leader(), name, said.map(StatusResponse::getJsonAddress).orElse(""));
    List<Consumer<Optional<Leader>>> due;
    synchronized (this) {
      if (said.isPresent() && then.term() >= known.term()) {
        known = then;
        answer = leader;
      }
      due = waiting.remove(then);
    }
    due.forEach(told -> told.accept(Optional.of(leader)));
  }
}
