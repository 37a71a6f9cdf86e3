package dev.kelvin.raft;

/**
 * Sends messages that promise something, such as a vote or an acknowledgement. A message waits
 * until the promised data is durable.
 */
final class Promises {
  private final RaftLog log;
  private final DurableTerm durable;
  private final Outbox out;

  Promises(RaftLog log, DurableTerm durable, Outbox out) {
    this.log = log;
    this.durable = durable;
    this.out = out;
  }

  void send(Message message) {
    boolean kept = durable.durable();
    if (message instanceof Message.AppendResponse response && response.accepted()) {
      kept &= response.index() <= log.persistedIndex();
    }
    if (kept) {
      out.send(message);
    } else {
      out.promise(message);
    }
  }
}
