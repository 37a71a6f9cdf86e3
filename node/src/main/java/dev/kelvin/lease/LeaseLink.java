package dev.kelvin.lease;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.LeaseRequest;
import dev.kelvin.peer.PeerMessage.LeaseResponse;
import dev.kelvin.peer.Transport;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries lease queries on the stream of Raft's messages, where they cost a fraction of a call.
 * That stream can be full of entries, and can drop a message. So queries that it does not answer
 * soon also take a call on a connection of their own, and the first answer counts. Used only on the
 * executor of the lessor.
 */
@NullMarked
public final class LeaseLink implements LeaseForwarder.Others {
  static final long PATIENCE_MILLIS = 250;

  /** A busy leader answers late on the stream, and can fail each call at its TLS handshake. */
  static final long MIN_WAIT_MILLIS = 1000;

  /** Queries on the stream. It also takes the result of their call. */
  private final class Sent implements Lessor.Answer {
    final long leader;
    final List<LeaseQuery> asked;
    final Lessor.Answer answer;
    final long sentMillis = clockMillis.getAsLong();
    boolean called;
    boolean callFailed;

    Sent(long leader, List<LeaseQuery> asked, Lessor.Answer answer) {
      this.leader = leader;
      this.asked = asked;
      this.answer = answer;
    }

    @Override
    public void done(List<LeaseQuery.Times> times) {
      if (this.equals(sent)) {
        sent = null;
        answer.done(times);
      }
    }

    @Override
    public void unknown() {
      callFailed = true;
    }
  }

  private final long self;
  private final Transport transport;
  private final BiConsumer<List<LeaseQuery>, Lessor.Answer> lessor;
  private final LeaseForwarder.Others calls;
  private final LongSupplier clockMillis;
  private long context;

  /** The forwarder waits for one answer at a time. */
  private @Nullable Sent sent;

  /**
   * @param firstContext random, so that no answer to an earlier process fits
   */
  public LeaseLink(
      long self,
      long firstContext,
      Transport transport,
      BiConsumer<List<LeaseQuery>, Lessor.Answer> lessor,
      LeaseForwarder.Others calls,
      LongSupplier clockMillis) {
    this.self = self;
    context = firstContext;
    this.transport = transport;
    this.lessor = lessor;
    this.calls = calls;
    this.clockMillis = clockMillis;
  }

  @Override
  public void ask(long leader, List<LeaseQuery> asked, Lessor.Answer answer) {
    var leases = new long[asked.size()];
    var renewals = new BitSet();
    for (int i = 0; i < leases.length; i++) {
      leases[i] = asked.get(i).lease();
      renewals.set(i, asked.get(i).renew());
    }
    sent = new Sent(leader, asked, answer);
    transport.send(new LeaseRequest(self, leader, ++context, leases, renewals));
  }

  @Override
  public void step() {
    var late = sent;
    if (late == null) {
      return;
    }
    long waitedMillis = clockMillis.getAsLong() - late.sentMillis;
    if (!late.called && waitedMillis >= PATIENCE_MILLIS) {
      late.called = true;
      calls.ask(late.leader, late.asked, late);
    } else if (late.callFailed && waitedMillis >= MIN_WAIT_MILLIS) {
      sent = null;
      late.answer.unknown();
    }
  }

  public void receive(PeerMessage.OfLeases message) {
    switch (message) {
      case LeaseRequest request -> answer(request);
      case LeaseResponse response -> answered(response);
    }
  }

  private void answer(LeaseRequest request) {
    var asked = new ArrayList<LeaseQuery>(request.leases().length);
    for (long lease : request.leases()) {
      asked.add(new LeaseQuery(lease, request.renewals().get(asked.size())));
    }
    lessor.accept(
        asked,
        new Lessor.Answer() {
          @Override
          public void done(List<LeaseQuery.Times> times) {
            var seconds = new long[times.size()];
            var granted = new long[times.size()];
            for (int i = 0; i < seconds.length; i++) {
              seconds[i] = times.get(i).seconds();
              granted[i] = times.get(i).granted();
            }
            transport.send(
                new LeaseResponse(self, request.from(), request.context(), seconds, granted));
          }

          @Override
          public void unknown() {
            done(List.of());
          }
        });
  }

  private void answered(LeaseResponse response) {
    var waiting = sent;
    if (waiting == null || response.context() != context || response.from() != waiting.leader) {
      return;
    }
    sent = null;
    int count = waiting.asked.size();
    if (response.seconds().length != count || response.grantedSeconds().length != count) {
      waiting.answer.unknown();
      return;
    }
    var times = new ArrayList<LeaseQuery.Times>(count);
    for (int i = 0; i < count; i++) {
      times.add(new LeaseQuery.Times(response.seconds()[i], response.grantedSeconds()[i]));
    }
    waiting.answer.done(times);
  }
}
