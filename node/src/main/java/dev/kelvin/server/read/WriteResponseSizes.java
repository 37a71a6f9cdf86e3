package dev.kelvin.server.read;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Effort;
import java.util.List;

/**
 * Measures the responses of writes that also read. All writes wait while such a response is built,
 * so its length is determined before the write is proposed.
 */
public final class WriteResponseSizes {
  /** Every read counts as at least this size, so that few keys are looked up on an event loop. */
  static final int LEAST = ResponseLimits.FREE_BYTES / 8;

  private WriteResponseSizes() {}

  /**
   * Measures the response to a range request. The result need not be exact beyond {@code most}
   * bytes.
   */
  public interface Measure {
    long length(RangeRequest request, long most);
  }

  /**
   * Measures the response to a write by the ranges that it reads. The result need not be exact
   * beyond {@code most} bytes.
   */
  public interface Answer {
    long length(Measure measure, long most);
  }

  /**
   * Returns the length of a response that is certainly short, from memory, without the disk. The
   * reads of both branches count.
   *
   * @return -1 if the response may be longer than {@link ResponseLimits#FREE_BYTES}
   */
  public static long shortLength(Answer answer, Reader reader) {
    long most = ResponseLimits.FREE_BYTES;
    var known =
        new Measure() {
          long sum;

          @Override
          public long length(RangeRequest request, long left) {
            long length = reader.lengthInMemory(request);
            sum += length;
            return length < 0 ? most + 1 : Math.max(length, LEAST);
          }
        };
    return answer.length(known, most) > most ? -1 : Math.min(known.sum, most);
  }

  /** Measures a response in the store, as {@link Reader#length} does for one range. */
  public static long length(Answer answer, Reader reader, long most, Effort effort) {
    var stored =
        new Measure() {
          boolean unknown;

          @Override
          public long length(RangeRequest request, long left) {
            long length = unknown ? -1 : reader.length(request, left, effort);
            unknown = length < 0;
            return Math.max(0, length);
          }
        };
    long length = answer.length(stored, most);
    return stored.unknown ? -1 : length;
  }

  /** Length of the response to a write if it were applied now. */
  public static long length(Measure measure, PutRequest request, long most) {
    return request.getPrevKv() ? length(measure, request.getKey(), ByteString.EMPTY, most) : 0;
  }

  public static long length(Measure measure, DeleteRangeRequest request, long most) {
    return request.getPrevKv() ? length(measure, request.getKey(), request.getRangeEnd(), most) : 0;
  }

  private static long length(Measure measure, ByteString key, ByteString end, long most) {
    return measure.length(RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build(), most);
  }

  /** Returns the length of the longer branch. */
  public static long length(Measure measure, TxnRequest request, long most) {
    return Math.max(
        length(measure, request.getSuccessList(), most),
        length(measure, request.getFailureList(), most));
  }

  private static long length(Measure measure, List<RequestOp> ops, long most) {
    long length = 0;
    for (int i = 0; i < ops.size() && length <= most; i++) {
      var op = ops.get(i);
      long left = most - length;
      length +=
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> {
              var range = op.getRequestRange();
              yield range.getCountOnly() ? 0 : measure.length(range, left);
            }
            case REQUEST_PUT -> length(measure, op.getRequestPut(), left);
            case REQUEST_DELETE_RANGE -> length(measure, op.getRequestDeleteRange(), left);
            case REQUEST_TXN -> length(measure, op.getRequestTxn(), left);
            case REQUEST_NOT_SET -> 0;
          };
    }
    return length;
  }
}
