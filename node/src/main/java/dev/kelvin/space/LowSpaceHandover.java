package dev.kelvin.space;

import dev.kelvin.error.ApiError;
import dev.kelvin.raft.RaftStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Transfers leadership to another voter when the leader's disk is short of space. It chooses the
 * voter that has caught up most among those with enough space. If there is none, the leader stays,
 * because it can still serve reads and deletes.
 */
public final class LowSpaceHandover {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /**
   * Asks another member whether it is short of space. The answer is empty if it does not respond.
   */
  public interface Question {
    void ask(long member, Consumer<Optional<Boolean>> answer);
  }

  /** Transfers leadership. The answer is empty when this is done, otherwise it is the error. */
  public interface HandOver {
    void to(long member, Consumer<Optional<ApiError>> answer);
  }

  private final Supplier<RaftStatus> status;
  private final BooleanSupplier shortHere;
  private final Question question;
  private final HandOver handOver;
  private final AtomicBoolean busy = new AtomicBoolean();
  private String lastSaid = "";

  public LowSpaceHandover(
      Supplier<RaftStatus> status,
      BooleanSupplier shortHere,
      Question question,
      HandOver handOver) {
    this.status = status;
    this.shortHere = shortHere;
    this.question = question;
    this.handOver = handOver;
  }

  /** Starts a transfer if one is needed and none is under way. Returns at once. */
  public void look() {
    var now = status.get();
    if (!shortHere.getAsBoolean() || now.role() != RaftStatus.Role.LEADER) {
      forget();
      return;
    }
    var voters =
        now.peers().stream()
            .filter(p -> !p.learner() && p.active() && p.state() == RaftStatus.State.REPLICATE)
            .sorted(Comparator.comparingLong(RaftStatus.Peer::match).reversed())
            .map(RaftStatus.Peer::member)
            .toList();
    if (!busy.compareAndSet(false, true)) {
      return;
    }
    if (voters.isEmpty()) {
      stay();
    } else {
      ask(voters);
    }
  }

  private void ask(List<Long> voters) {
    var room = ConcurrentHashMap.<Long>newKeySet();
    var open = new AtomicInteger(voters.size());
    for (long voter : voters) {
      question.ask(
          voter,
          isShort -> {
            if (isShort.isPresent() && !isShort.get()) {
              room.add(voter);
            }
            if (open.decrementAndGet() == 0) {
              voters.stream()
                  .filter(room::contains)
                  .findFirst()
                  .ifPresentOrElse(this::go, this::stay);
            }
          });
    }
  }

  private void go(long voter) {
    say("this node leads and its disk is short of space: handing over to %016x".formatted(voter));
    handOver.to(
        voter,
        refusal -> {
          refusal.ifPresent(why -> say("%016x did not take over: %s".formatted(voter, why.text())));
          busy.set(false);
        });
  }

  private void stay() {
    say("this node leads, its disk is short of space, and no voter that answers has room");
    busy.set(false);
  }

  private synchronized void forget() {
    lastSaid = "";
  }

  private synchronized void say(String what) {
    if (!what.equals(lastSaid)) {
      lastSaid = what;
      LOG.warn(what);
    }
  }
}
