package dev.kelvin.raft;

import java.util.ArrayList;
import java.util.List;

/** Collects the messages, reads and snapshot requests for the next {@link Effects}. */
final class Outbox {
  /** Limit on the promises that wait while no write may be handed out. */
  private static final int MAX_PROMISES = 4096;

  private List<Message> messages = List.of();
  private List<Message> after = List.of();
  private List<Effects.ReadState> reads = List.of();
  private List<Long> snapshots = List.of();

  /** Sends a message with the next effects, without waiting for a write. */
  void send(Message message) {
    if (messages.isEmpty()) {
      messages = new ArrayList<>();
    }
    messages.add(message);
  }

  /** Sends a message when all writes of the next effects and of earlier effects are durable. */
  void sendAfter(Message message) {
    if (after.isEmpty()) {
      after = new ArrayList<>();
    }
    after.add(message);
  }

  /** Like {@link #sendAfter}, but drops the message if too many are waiting. */
  void promise(Message message) {
    if (after.size() < MAX_PROMISES) {
      sendAfter(message);
    }
  }

  void read(long context, long index) {
    if (reads.isEmpty()) {
      reads = new ArrayList<>();
    }
    reads.add(new Effects.ReadState(context, index));
  }

  void snapshot(long to) {
    if (snapshots.isEmpty()) {
      snapshots = new ArrayList<>();
    }
    snapshots.add(to);
  }

  boolean hasAfter() {
    return !after.isEmpty();
  }

  /**
   * Sends the messages that were waiting for a write. Called when no write is waiting or in
   * progress.
   */
  void releaseAfter() {
    for (Message message : takeAfter()) {
      send(message);
    }
  }

  List<Message> takeMessages() {
    var taken = messages;
    messages = List.of();
    return taken;
  }

  List<Message> takeAfter() {
    var taken = after;
    after = List.of();
    return taken;
  }

  List<Effects.ReadState> takeReads() {
    var taken = reads;
    reads = List.of();
    return taken;
  }

  List<Long> takeSnapshots() {
    var taken = snapshots;
    snapshots = List.of();
    return taken;
  }
}
