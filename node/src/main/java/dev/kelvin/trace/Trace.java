package dev.kelvin.trace;

import com.google.common.net.HostAndPort;
import dev.kelvin.error.ApiError;
import dev.kelvin.owner.Ledger;
import dev.kelvin.owner.Usage;
import dev.kelvin.owner.Work;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.request.Description;
import dev.kelvin.store.model.Outcome;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request or stream of a client. Its server begins and ends it, and whoever parses the request
 * describes it. Confined to the event loop of the connection, except for {@link #user}.
 */
public final class Trace {
  /** For a step that the node takes by itself. It takes no notes. */
  public static final Trace NONE = new Trace("", HostAndPort.fromHost("none"), "");

  static {
    NONE.ended = true;
  }

  final String protocol;
  final HostAndPort address;
  final String call;
  final long beginNanos = System.nanoTime();
  Subject subject = Subject.UNKNOWN;
  Usage usage = Ledger.PROCESS.own();
  long requestBytes;
  long responseBytes;
  long revision;
  boolean answered;
  boolean compareFailed;
  boolean loginRefused;
  boolean stream;
  @Nullable ApiError error;

  private volatile Supplier<String> identity = () -> "";
  private String user = "";
  private int requests;
  private boolean described;
  private boolean ended;

  public Trace(String protocol, HostAndPort address, String call) {
    this.protocol = protocol;
    this.address = address;
    this.call = call;
  }

  /** The host from which the client connects. */
  public String host() {
    return address.getHost();
  }

  /** The host with its port; empty for a step of the node itself. */
  public String address() {
    return this == NONE ? "" : address.toString();
  }

  /** Makes this a stream. It is never slow, and its messages count while they pass. */
  public Trace asStream() {
    stream = true;
    return this;
  }

  /** Sets what finds the client's name. It is asked only if somebody wants to know. */
  public void identify(Supplier<String> source) {
    if (!ended) {
      identity = source;
    }
  }

  /**
   * Notes the request. Only the first one counts, because the others are steps of it.
   *
   * @param owner is charged for the request's bytes and its line in the log
   */
  public void describe(Description request, Usage owner, Supplier<String> source) {
    if (!ended && !described) {
      described = true;
      usage = owner;
      identity = source;
      subject = Subject.of(request, RequestLog.current().settings());
      if (subject.reason() != null) {
        // The request may end the user's login.
        user = source.get();
      }
    }
  }

  /** Whether the request gets a line whatever comes of it. */
  public boolean isWanted() {
    return subject.reason() != null;
  }

  /** Returns an empty text for nobody. */
  String user() {
    if (user.isEmpty()) {
      user = identity.get();
    }
    return user;
  }

  /** Counts a request, or a message of a stream. */
  public void received(int messages, long bytes) {
    if (stream) {
      ClientCounts.PROCESS.count(this, messages, bytes, 0);
    }
    requests += messages;
    requestBytes += bytes;
  }

  public void sent(long bytes) {
    if (stream) {
      ClientCounts.PROCESS.count(this, 0, 0, bytes);
    }
    responseBytes += bytes;
    if (subject.reads) {
      usage.read(bytes);
    }
  }

  /** Counts the watches of this stream until it ends. Any thread asks for their number. */
  public void countWatches(IntSupplier watches) {
    if (!ended) {
      ClientCounts.PROCESS.add(this, watches);
    }
  }

  /** Logs the creation of a watch on this stream, as a read. */
  public void watch(RangeRequest range, Usage owner, @Nullable ApiError refusal) {
    var creation = new Trace(protocol, address, call);
    creation.describe(Description.of(range), owner, this::user);
    creation.answered = true;
    creation.error = refusal;
    RequestLog.current().add(creation);
  }

  /** Begins a line of its own for a write that the member makes for this request. */
  public Trace ofOwnWrite() {
    return new Trace(protocol, address, call);
  }

  public void done(Outcome outcome) {
    answered = true;
    sends(outcome);
  }

  /** For a response that is still being sent. */
  public void sends(Outcome outcome) {
    compareFailed = outcome instanceof Outcome.Done(TxnResponse txn) && !txn.getSucceeded();
    revision =
        switch (outcome) {
          case Outcome.PutDone(long written) -> written;
          case Outcome.Done(RangeResponse range) -> range.getHeader().getRevision();
          case Outcome.Done(TxnResponse txn) -> txn.getHeader().getRevision();
          case Outcome.Done(PutResponse put) -> put.getHeader().getRevision();
          case Outcome.Done(DeleteRangeResponse delete) -> delete.getHeader().getRevision();
          case Outcome.Done(LeaseRevokeResponse revoke) -> revoke.getHeader().getRevision();
          default -> revision;
        };
  }

  /** For a response without a revision. */
  public void done() {
    answered = true;
  }

  public void refused(ApiError refusal) {
    error = refusal;
    loginRefused |= refusal.equals(ApiError.WRONG_PASSWORD);
  }

  /** For a password that is refused with another error than usual. */
  public void refusedLogin() {
    loginRefused = true;
  }

  /** Without a response or a refusal, the client has gone. Further calls have no effect. */
  public void end() {
    if (ended) {
      return;
    }
    ended = true;
    if (stream) {
      ClientCounts.PROCESS.remove(this);
    } else {
      ClientCounts.PROCESS.count(this, requests, requestBytes, responseBytes);
    }
    usage.charge(Work.ofRequests(requests, requestBytes + responseBytes));
    RequestLog.current().add(this);
  }
}
