package dev.kelvin.server.check;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.replica.Replica;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * etcd's space quota: limits the size of this node's store. A request that would exceed it is not
 * proposed. Instead it raises the alarm NOSPACE. All members then refuse to add data until the
 * alarm is disarmed. Any thread.
 *
 * <p>The size of the store is read ten times a second at most. Requests that were admitted since
 * then are added to it. Requests that are still on their way through the log at a reading are not
 * counted, so the store can exceed the quota by their size.
 */
public final class SpaceQuota {
  private static final Logger LOG = Logger.getLogger(SpaceQuota.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** etcd's estimate of the bytes that a key takes besides its name and value. */
  private static final long KEY_BYTES = 256;

  /** etcd's estimate of the bytes that a lease takes. */
  public static final long LEASE_BYTES = 64;

  private final Node node;
  private final long quota;
  private final LongSupplier nanos;
  private final AtomicBoolean raising = new AtomicBoolean();

  private boolean looked;
  private long lookedAt;
  private long size;
  private long admitted;

  /**
   * @param quota bytes; 0 for none
   * @param nanos a monotonic clock
   */
  public SpaceQuota(Node node, long quota, LongSupplier nanos) {
    this.node = node;
    this.quota = quota;
    this.nanos = nanos;
  }

  public static long cost(PutRequest put) {
    return KEY_BYTES + put.getKey().size() + put.getValue().size();
  }

  /** Returns the cost of the more expensive branch. */
  public static long cost(TxnRequest txn) {
    return Math.max(cost(txn.getSuccessList()), cost(txn.getFailureList()));
  }

  private static long cost(List<RequestOp> ops) {
    long sum = 0;
    for (var op : ops) {
      sum +=
          switch (op.getRequestCase()) {
            case REQUEST_PUT -> cost(op.getRequestPut());
            case REQUEST_TXN -> cost(op.getRequestTxn());
            case REQUEST_RANGE, REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> 0;
          };
    }
    return sum;
  }

  public boolean on() {
    return quota > 0;
  }

  /**
   * Checks whether a request fits into the quota, and counts it if it does.
   *
   * @param cost bytes; 0 always fits
   */
  public boolean takes(long cost) {
    return quota == 0 || cost == 0 || fits(cost);
  }

  private synchronized boolean fits(long cost) {
    long now = nanos.getAsLong();
    if (!looked || now - lookedAt >= LOOK_NANOS) {
      var member = node.member();
      if (member.isEmpty()) {
        return true;
      }
      size = member.get().reader().sizeInUse();
      admitted = 0;
      looked = true;
      lookedAt = now;
    }
    // As in etcd, a request that would fill the quota exactly is refused, too.
    if (size + admitted + cost >= quota) {
      return false;
    }
    admitted += cost;
    return true;
  }

  /**
   * Refuses a request that does not fit into the quota. Raises the alarm first, unless it is raised
   * already or another request is raising it.
   */
  public void refuse(Exchange exchange, Replica replica) {
    var member = node.member();
    var alarm = new Alarm(node.memberId(), Alarm.NOSPACE);
    if (member.isEmpty()
        || member.get().reader().alarms().contains(alarm)
        || !raising.compareAndSet(false, true)) {
      exchange.refuse(ApiError.NO_SPACE);
      return;
    }
    LOG.warnf(
        "the store's %d bytes in use reach the quota of %d: raising the alarm NOSPACE. Delete keys, compact, defragment, then disarm it",
        member.get().reader().sizeInUse(), quota);
    replica.propose(
        CommandKind.ALARM,
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(alarm.member())
            .setAlarmValue(alarm.type())
            .build()
            .toByteArray(),
        exchange.executor(),
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            ended();
          }

          @Override
          public void failed(Replica.Failure failure) {
            ended();
          }

          private void ended() {
            raising.set(false);
            exchange.refuse(ApiError.NO_SPACE);
          }
        });
  }
}
