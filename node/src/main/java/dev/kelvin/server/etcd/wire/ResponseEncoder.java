package dev.kelvin.server.etcd.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.CompactionResponse;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.etcdserverpb.HashResponse;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.model.Outcome;
import java.io.IOException;
import java.util.List;

/**
 * Encodes outcomes as responses of etcd's API. The store does not set the cluster, member and term
 * in a response's header. They are added while encoding, so that the responses to frequent requests
 * are not built twice.
 */
public final class ResponseEncoder {
  // Field numbers of ResponseHeader, and of the header in every response, from rpc.proto.
  private static final int HEADER = 1;
  private static final int CLUSTER_ID = 1;
  private static final int MEMBER_ID = 2;
  private static final int REVISION = 3;
  private static final int RAFT_TERM = 4;

  private final Node node;

  public ResponseEncoder(Node node) {
    this.node = node;
  }

  /**
   * @throws IllegalStateException if the outcome is not a response for clients
   */
  Encodable encode(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone(long revision) -> new Encoding(revision);
      case Outcome.AuthDone(long revision) -> new Encoding(revision);
      case Outcome.Done(RangeResponse range) ->
          new Encoding(range.getHeader().getRevision())
              .messages(2, range.getKvsList())
              .bool(3, range.getMore())
              .int64(4, range.getCount());
      case Outcome.Done(TxnResponse txn) ->
          new Encoding(txn.getHeader().getRevision())
              .bool(2, txn.getSucceeded())
              .messages(3, txn.getResponsesList());
      case Outcome.Done(DeleteRangeResponse delete) ->
          new Encoding(delete.getHeader().getRevision())
              .int64(2, delete.getDeleted())
              .messages(3, delete.getPrevKvsList());
      case Outcome.Done(PutResponse put) ->
          new Encoding(put.getHeader().getRevision())
              .messages(2, put.hasPrevKv() ? List.of(put.getPrevKv()) : List.of());
      case Outcome.Done(CompactionResponse compaction) ->
          new Encoding(compaction.getHeader().getRevision());
      case Outcome.Done(AlarmResponse alarms) ->
          Encodable.of(
              alarms.toBuilder().setHeader(header(alarms.getHeader().getRevision())).build());
      case Outcome.Done(HashResponse hash) ->
          Encodable.of(hash.toBuilder().setHeader(header(hash.getHeader().getRevision())).build());
      case Outcome.Done(HashKVResponse hash) ->
          Encodable.of(hash.toBuilder().setHeader(header(hash.getHeader().getRevision())).build());
      case Outcome.Done(LeaseGrantResponse grant) ->
          Encodable.of(
              grant.toBuilder().setHeader(header(grant.getHeader().getRevision())).build());
      case Outcome.Done(LeaseRevokeResponse revocation) ->
          new Encoding(revocation.getHeader().getRevision());
      case Outcome.Done(LeaseTimeToLiveResponse times) ->
          Encodable.of(
              times.toBuilder().setHeader(header(times.getHeader().getRevision())).build());
      case Outcome.Done(LeaseLeasesResponse leases) ->
          Encodable.of(
              leases.toBuilder().setHeader(header(leases.getHeader().getRevision())).build());
      // A server has built this response completely.
      case Outcome.Done(MessageLite complete) -> Encodable.of(complete);
      case Outcome.LeaseCommandDone _, Outcome.MemberDone _, Outcome.Unread _ ->
          throw new IllegalStateException("not for a client: " + outcome);
      case Outcome.Failed ignored ->
          throw new IllegalStateException("a refusal is no answer: " + outcome);
    };
  }

  /** Returns a complete header for a response. */
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(node.clusterId())
        .setMemberId(node.memberId())
        .setRevision(revision)
        .setRaftTerm(term())
        .build();
  }

  private long term() {
    var member = node.member();
    return member.isEmpty() ? 0 : member.get().replica().status().term();
  }

  /** One response, whose size grows with each field that is added. */
  private final class Encoding extends Encodable {
    private final long cluster = node.clusterId();
    private final long member = node.memberId();
    private final long term = term();
    private final long revision;
    private final int headerSize;
    private int size;
    private int messagesField;
    private List<? extends MessageLite> messages = List.of();
    private int boolField;
    private int intField;
    private long intValue;

    Encoding(long revision) {
      this.revision = revision;
      headerSize =
          uint64Size(CLUSTER_ID, cluster)
              + uint64Size(MEMBER_ID, member)
              + uint64Size(REVISION, revision)
              + uint64Size(RAFT_TERM, term);
      size =
          CodedOutputStream.computeTagSize(HEADER)
              + CodedOutputStream.computeUInt32SizeNoTag(headerSize)
              + headerSize;
    }

    Encoding messages(int field, List<? extends MessageLite> values) {
      messagesField = field;
      messages = values;
      for (int i = 0; i < values.size(); i++) {
        size += CodedOutputStream.computeMessageSize(field, values.get(i));
      }
      return this;
    }

    Encoding bool(int field, boolean value) {
      if (value) {
        boolField = field;
        size += CodedOutputStream.computeBoolSize(field, true);
      }
      return this;
    }

    Encoding int64(int field, long value) {
      intField = field;
      intValue = value;
      size += uint64Size(field, value);
      return this;
    }

    @Override
    int size() {
      return size;
    }

    @Override
    void writeTo(CodedOutputStream out) throws IOException {
      // Wire type 2: length-delimited, as every message.
      out.writeTag(HEADER, 2);
      out.writeUInt32NoTag(headerSize);
      uint64(out, CLUSTER_ID, cluster);
      uint64(out, MEMBER_ID, member);
      uint64(out, REVISION, revision);
      uint64(out, RAFT_TERM, term);
      // The JSON gateway shows the fields in the order in which they arrive.
      for (int field = HEADER + 1; field <= Math.max(messagesField, intField); field++) {
        if (field == messagesField) {
          for (int i = 0; i < messages.size(); i++) {
            out.writeMessage(field, messages.get(i));
          }
        } else if (field == boolField) {
          out.writeBool(field, true);
        } else if (field == intField) {
          uint64(out, field, intValue);
        }
      }
    }

    /**
     * Zero is left out, as in protobuf. Signed and unsigned 64-bit values have the same encoding.
     */
    private static int uint64Size(int field, long value) {
      return value == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, value);
    }

    private static void uint64(CodedOutputStream out, int field, long value) throws IOException {
      if (value != 0) {
        out.writeUInt64(field, value);
      }
    }
  }
}
