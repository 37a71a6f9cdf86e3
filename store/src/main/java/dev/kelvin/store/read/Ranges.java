package dev.kelvin.store.read;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.Source;

/** Executes range requests on a {@link Source}, by etcd's rules. */
public final class Ranges {

  private Ranges() {}

  /**
   * Returns why a revision cannot be read, or null if it can. Revision 0 or less is the current
   * one.
   */
  public static ApiError refusal(Source source, long revision) {
    if (revision > source.revision()) {
      return ApiError.FUTURE_REVISION;
    }
    return revision > 0 && (revision < source.compact() || source.skips().contains(revision))
        ? ApiError.COMPACTED
        : null;
  }

  public static boolean single(ByteString rangeEnd) {
    return rangeEnd.isEmpty();
  }

  /** Converts the end of a range for {@link Source#scan}: null stands for no end. */
  public static ByteString end(ByteString rangeEnd) {
    return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0 ? null : rangeEnd;
  }

  /**
   * Answers a range request in a transaction. Its revision must have been checked.
   *
   * @param now current revision for this request: the response names it, and a request without a
   *     revision reads at it
   * @return null if several keys take more than {@code maxBytes}
   */
  public static RangeResponse answer(Source source, RangeRequest request, long now, long maxBytes) {
    return answer(source, request, now, maxBytes, Long.MAX_VALUE);
  }

  /** The same, but also returns null if more than so many keys have to be scanned. */
  public static RangeResponse answer(
      Source source, RangeRequest request, long now, long maxBytes, long maxKeys) {
    long revision = request.getRevision() > 0 ? request.getRevision() : now;
    var response =
        RangeResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(now));
    var kvs = new KeyValues(source, request);
    long bytes = 0;
    try (var rows = new RangeRows(source, request, revision)) {
      rows.pauseAfter(maxKeys);
      for (var row = rows.next(); row != null; row = rows.next()) {
        bytes += kvs.add(row);
        if (bytes > maxBytes && kvs.count() > 1) {
          return null;
        }
      }
      return rows.paused()
          ? null
          : response.addAllKvs(kvs.all()).setMore(rows.more()).setCount(rows.count()).build();
    }
  }

  /** Returns a request for the same rows in key order. The request must have no limit. */
  static RangeRequest unsorted(RangeRequest request) {
    return request.toBuilder().clearSortOrder().clearSortTarget().build();
  }

  /** Returns whether a version passes the request's filters. */
  public static boolean passes(RangeRequest request, Version version) {
    return !(above(version.mod(), request.getMaxModRevision())
        || below(version.mod(), request.getMinModRevision())
        || above(version.create(), request.getMaxCreateRevision())
        || below(version.create(), request.getMinCreateRevision()));
  }

  private static boolean above(long revision, long max) {
    return max != 0 && revision > max;
  }

  private static boolean below(long revision, long min) {
    return min != 0 && revision < min;
  }
}
