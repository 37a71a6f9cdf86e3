package dev.kelvin.server.check;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.IOException;

/**
 * Estimates the heap that a request takes until it is applied. One that does not fit must not get
 * into the log: it would end every member, and again after each restart.
 *
 * @param bytes size of the encoded request
 * @param parts compares and operations, also those of nested transactions
 * @param executed the most operations that can be carried out
 * @param width what {@link Limits#maxTxnOps} limits, without nested transactions
 */
public record WriteCost(int bytes, int parts, int executed, int width) {
  /** The request as it arrives, in the log, in the store's batch, and in its events. */
  private static final int COPIES = 4;

  /** For the changes, the events and the response of an operation. */
  private static final int EXECUTED_BYTES = 512;

  /** As in protobuf's parsers, for which a transaction and its operation are two levels. */
  private static final int MAX_DEPTH = 50;

  private static final int COMPARE = tag(TxnRequest.COMPARE_FIELD_NUMBER);
  private static final int SUCCESS = tag(TxnRequest.SUCCESS_FIELD_NUMBER);
  private static final int FAILURE = tag(TxnRequest.FAILURE_FIELD_NUMBER);
  private static final int NESTED = tag(RequestOp.REQUEST_TXN_FIELD_NUMBER);

  private static int tag(int field) {
    return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  /** For a request that is no transaction. */
  public static WriteCost of(byte[] request) {
    return new WriteCost(request.length, 0, 0, 0);
  }

  /** Reads a transaction without making its objects, which may be too many already. */
  static WriteCost ofTxn(byte[] request) throws IOException {
    return txn(CodedInputStream.newInstance(request), request.length, 0);
  }

  private static WriteCost txn(CodedInputStream in, int bytes, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new InvalidProtocolBufferException("transactions are nested too deeply");
    }
    int compares = 0;
    var success = new Branch();
    var failure = new Branch();
    while (!in.isAtEnd()) {
      int tag = in.readTag();
      if (tag == SUCCESS || tag == FAILURE) {
        (tag == SUCCESS ? success : failure).readOperation(in, depth);
      } else {
        compares += tag == COMPARE ? 1 : 0;
        in.skipField(tag);
      }
    }
    return new WriteCost(
        bytes,
        compares + success.parts + failure.parts,
        Math.max(success.executed, failure.executed),
        Math.max(compares, Math.max(success.operations, failure.operations)));
  }

  private static final class Branch {
    int operations;
    int parts;
    int executed;

    void readOperation(CodedInputStream in, int depth) throws IOException {
      operations++;
      parts++;
      executed++;
      int afterOperation = in.pushLimit(in.readRawVarint32());
      while (!in.isAtEnd()) {
        int tag = in.readTag();
        if (tag == NESTED) {
          int bytes = in.readRawVarint32();
          int afterNested = in.pushLimit(bytes);
          var nested = txn(in, bytes, depth + 1);
          in.popLimit(afterNested);
          parts += nested.parts();
          executed += nested.executed();
        } else {
          in.skipField(tag);
        }
      }
      in.popLimit(afterOperation);
    }
  }

  long heapBytes() {
    return (long) COPIES * bytes
        + (long) RequestMemory.PART_BYTES * parts
        + (long) EXECUTED_BYTES * executed;
  }

  /** Returns the error for a request that is beyond the limits or the heap; otherwise null. */
  public ApiError refusal(Limits limits) {
    if (width > limits.maxTxnOps()) {
      return ApiError.TOO_MANY_OPS;
    }
    if (bytes > limits.maxRequestBytes()) {
      return ApiError.TOO_LARGE;
    }
    // The node needs the other quarter for everything else.
    long mostBytes = MemoryPlan.PROCESS.heapBytes() * 3 / 4;
    return heapBytes() <= mostBytes
        ? null
        : ApiError.invalidArgument(
            ("the request needs about %d MiB of Java heap, and this node allows %d MiB:"
                    + " split the request, or give all members more memory (--memory)")
                .formatted(Math.ceilDiv(heapBytes(), 1 << 20), mostBytes >> 20));
  }
}
