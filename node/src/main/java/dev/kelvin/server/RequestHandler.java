package dev.kelvin.server;

import dev.kelvin.login.Authenticator;
import dev.kelvin.memory.Pools;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.LeaseQuota;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.check.SpaceQuota;
import dev.kelvin.server.read.StoreReads;
import dev.kelvin.server.read.WriteResponses;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Effort;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Holds the parts that all protocols pass their decoded requests to. */
public final class RequestHandler {
  private final Limits limits;
  private final Access access;
  private final Shares shares;
  private final Admission admission;
  private final Reads reads;
  private final Writes writes;

  public RequestHandler(
      Node node,
      Limits limits,
      ReadPool pool,
      ResponseLimits answers,
      Authenticator authenticator) {
    this.limits = limits;
    access = new Access(node, authenticator);
    shares = new Shares(node, access, limits, pool, answers);
    admission = new Admission(node, access, shares);
    reads = new Reads(access, admission);
    var quota = new SpaceQuota(node, limits.quotaBytes(), System::nanoTime);
    var submissions = new Submissions(node, access, quota, new LeaseQuota(answers.memory()));
    writes =
        new Writes(node, limits, admission, reads, new Proposals(node, admission, submissions));
  }

  public Admission admission() {
    return admission;
  }

  public Reads reads() {
    return reads;
  }

  public Writes writes() {
    return writes;
  }

  /** The limits for requests of clients. */
  public Limits limits() {
    return limits;
  }

  /** Tells what clients may do. */
  public Access access() {
    return access;
  }

  /** For requests that were admitted already. */
  public StoreReads store(Exchange exchange) {
    return shares.of(exchange).store;
  }

  public Shares shares() {
    return shares;
  }

  public Pools memory() {
    return shares.common().memory();
  }

  /**
   * Runs an action that answers a write, or refuses the write if there is no memory. For a server
   * that keeps data until then, beside the proposal, and also if the client is gone.
   */
  public void hold(int keptBytes, Exchange exchange, Consumer<Exchange> action) {
    shares.of(exchange).decoded.hold(keptBytes, exchange, action);
  }

  /** As {@link WriteResponses#measure}. */
  void reserve(ToLongFunction<Reader> length, Exchange exchange, Runnable then) {
    shares
        .of(exchange)
        .responses
        .measure(
            (reader, _, _) -> length.applyAsLong(reader),
            false,
            Effort.SHORT,
            0,
            exchange,
            _ -> then.run());
  }

  /** As {@link WriteResponses#reserve}. A longer response needs {@link Exchange#charge}. */
  void reserve(long usualBytes, Exchange exchange, Consumer<Exchange> read) {
    shares.of(exchange).responses.reserve(usualBytes, Effort.SHORT, 0, exchange, read);
  }
}
