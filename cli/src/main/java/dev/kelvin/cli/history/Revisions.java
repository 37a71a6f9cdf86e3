package dev.kelvin.cli.history;

import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Finds revisions in the history of a running cluster. */
@NullMarked
final class Revisions {
  private Revisions() {}

  /**
   * Returns the cluster's revision. It reads in the range, because a user may have no other rights.
   */
  static long current(Session session, Keys.Range range) {
    var request = RangeRequest.newBuilder().setKey(range.key()).setCountOnly(true).build();
    try {
      return session.throttling().call(Method.RANGE, request).getHeader().getRevision();
    } catch (ServerException e) {
      if (!ApiError.isOfStandby(String.valueOf(e.getMessage()))) {
        throw e;
      }
      var status =
          session.client().call(HistoryMethods.STATUS, HistoryStatusRequest.getDefaultInstance());
      return status.getNow().getPosition().getRevision();
    }
  }

  /**
   * @throws FailedException if the moment is in the future, or the cluster knows no times
   */
  static long at(Moment moment, Session session, Keys.Range range) {
    return switch (moment) {
      case Moment.Time(var time) -> atTime(time, session);
      case Moment.Revision(long revision) -> {
        long current = current(session, range);
        if (revision > current) {
          throw new FailedException(
              Exit.FAILURE,
              "revision " + revision + " is in the future: the cluster is at revision " + current);
        }
        yield revision;
      }
    };
  }

  private static long atTime(Instant time, Session session) {
    try {
      var request = RevisionAtRequest.newBuilder().setTimeMillis(time.toEpochMilli()).build();
      var mark = session.throttling().call(HistoryMethods.REVISION_AT, request);
      var status =
          session
              .throttling()
              .call(HistoryMethods.STATUS, HistoryStatusRequest.getDefaultInstance());
      var now = Instant.ofEpochMilli(status.getNow().getTimeMillis());
      if (time.isAfter(now)) {
        throw new FailedException(
            Exit.FAILURE, time + " is in the future: the cluster's time is " + now);
      }
      return mark.getPosition().getRevision();
    } catch (ServerException e) {
      if (e.code() == ServerException.UNIMPLEMENTED) {
        throw new FailedException(
            Exit.FAILURE, session.client().endpoint() + " records no times; give a revision");
      }
      throw e;
    }
  }
}
