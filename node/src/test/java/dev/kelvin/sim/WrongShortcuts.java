package dev.kelvin.sim;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Message.AppendResponse;
import dev.kelvin.raft.Message.ReadIndexRequest;
import dev.kelvin.raft.Message.ReadIndexResponse;
import dev.kelvin.raft.Message.Synced;
import dev.kelvin.replica.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Wrong versions of the shortcuts for three voters. Each leaves out one of their conditions. */
abstract class WrongShortcuts implements Sabotage {
  private record Leadership(long leader, long term) {}

  private final Map<Long, Transport> transports = new HashMap<>();
  private final Map<List<Long>, Long> stamps = new HashMap<>();

  /**
   * The leader takes the follower that asks and itself for a quorum, however many voters there are.
   */
  static Sabotage readWithAnySize() {
    return new WrongShortcuts() {
      @Override
      public List<Faults.Kind> deck() {
        return List.of(
            Faults.Kind.PARTITION, Faults.Kind.CLOCK_RATE, Faults.Kind.FLUSH, Faults.Kind.FLUSH);
      }

      private final Map<Leadership, Map<Long, Long>> matches = new HashMap<>();

      @Override
      public void arrived(PeerMessage message, Replica replica) {
        var status = replica.status();
        var voters = status.membership().voters();
        var known =
            matches.computeIfAbsent(
                new Leadership(message.to(), status.term()), _ -> new HashMap<>());
        if (message instanceof Consensus(AppendResponse m, _) && m.accepted()) {
          known.merge(m.from(), m.index(), Math::max);
        }
        if (message instanceof Consensus(ReadIndexRequest m, _)
            && status.membersSettled()
            && status.term() == m.term()
            && voters.size() > 3
            && voters.contains(m.from())) {
          // The leader has committed no more than this.
          long index =
              voters.stream()
                  .map(voter -> known.getOrDefault(voter, 0L))
                  .sorted()
                  .toList()
                  .get((voters.size() + 1) / 2);
          send(
              new ReadIndexResponse(
                  m.to(), m.from(), m.term(), m.context(), Math.max(index, status.commit())));
        }
      }
    };
  }

  /**
   * A read index has only what followers have acknowledged, not all that the leader has announced.
   */
  static Sabotage readBelowAnnounced() {
    return new WrongShortcuts() {
      private final Map<Leadership, Long> acknowledged = new HashMap<>();

      @Override
      public void arrived(PeerMessage message, Replica replica) {
        if (message instanceof Consensus(AppendResponse m, _) && m.accepted()) {
          acknowledged.merge(new Leadership(m.to(), m.term()), m.index(), Math::max);
        }
      }

      @Override
      Message instead(Message message) {
        if (message instanceof ReadIndexResponse m) {
          long known = acknowledged.getOrDefault(new Leadership(m.from(), m.term()), m.index());
          return new ReadIndexResponse(
              m.from(), m.to(), m.term(), m.context(), Math.min(m.index(), known));
        }
        return message;
      }
    };
  }

  /** The leader announces the entry that it writes next, too. */
  static Sabotage announcedBeforeSync() {
    return new WrongShortcuts() {
      @Override
      Message instead(Message message) {
        return message instanceof Synced m
            ? new Synced(m.from(), m.to(), m.term(), m.index() + 1)
            : message;
      }
    };
  }

  Message instead(Message message) {
    return message;
  }

  final void send(Message message) {
    transports
        .get(message.from())
        .send(
            new Consensus(message, stamps.getOrDefault(List.of(message.from(), message.to()), 1L)));
  }

  @Override
  public final Transport transport(long member, Transport transport) {
    transports.put(member, transport);
    return new OtherTransport(
        transport,
        message -> {
          if (message instanceof Consensus(_, long stamp)) {
            stamps.put(List.of(member, message.to()), stamp);
          }
          return message instanceof Consensus(var m, long stamp)
              ? new Consensus(instead(m), stamp)
              : message;
        });
  }
}
