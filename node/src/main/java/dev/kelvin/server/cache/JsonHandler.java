package dev.kelvin.server.cache;

import com.google.protobuf.ByteString;
import dev.kelvin.admin.LeaderAddresses;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.store.model.Outcome;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/** A get, put or delete of the JSON protocol. */
final class JsonHandler extends JsonOperation {
  /** Estimated bytes in an answer for each byte of a value, which may be escaped or in base64. */
  private static final int ESCAPED = 3;

  private final Node node;
  private final RequestHandler requests;
  private JsonRequest request;

  JsonHandler(
      Connection connection,
      Node node,
      RequestHandler requests,
      JsonRequest request,
      int size,
      int held) {
    super(connection, request.id(), request.key(), request.op() != JsonRequest.Op.GET, size, held);
    this.node = node;
    this.requests = requests;
    this.request = request;
  }

  @Override
  String name() {
    return request.op().name().toLowerCase(Locale.ROOT);
  }

  @Override
  void begin() {
    var member = node.member();
    if (request.redirect()
        && member.isPresent()
        && member.get().replica().status().leader() != node.memberId()) {
      // The list of members also says where the leader is.
      requests
          .admission()
          .require(
              MemberListRequest.getDefaultInstance(),
              this,
              () -> node.leader(leader -> executor().execute(() -> redirect(leader))));
    } else {
      carryOut();
    }
  }

  private void redirect(Optional<LeaderAddresses.Leader> known) {
    if (known.isEmpty()) {
      refuse(ApiError.NO_LEADER);
      return;
    }
    var leader = known.get();
    refuse(
        "not_leader",
        "this node does not lead",
        json -> {
          json.writeObjectFieldStart("leader");
          json.writeStringField("name", leader.name());
          if (!leader.jsonAddress().isEmpty()) {
            json.writeStringField("address", leader.jsonAddress());
          }
          json.writeEndObject();
        });
  }

  private void carryOut() {
    var asked = request;
    switch (asked.op()) {
      case GET ->
          requests.reads().range(RangeRequest.newBuilder().setKey(asked.key()).build(), this);
      case PUT -> {
        var put = PutRequest.newBuilder().setKey(asked.key()).setValue(asked.value()).build();
        // The log holds the value from now on.
        request = withoutValue(asked);
        if (asked.seconds() == 0) {
          requests.writes().put(put, put.toByteArray(), this);
        } else {
          requests.writes().put(put, asked.seconds(), this);
        }
      }
      case DELETE -> {
        var delete = DeleteRangeRequest.newBuilder().setKey(asked.key()).build();
        requests.writes().delete(delete, delete.toByteArray(), this);
      }
    }
  }

  private static JsonRequest withoutValue(JsonRequest asked) {
    return new JsonRequest(
        asked.id(), asked.op(), asked.key(), null, asked.seconds(), asked.base64(), false, null);
  }

  @Override
  public void done(Outcome outcome) {
    trace().done(outcome);
    switch (outcome) {
      case Outcome.PutDone(long revision) -> revision(revision);
      case Outcome.Done(RangeResponse found) -> found(found);
      case Outcome.Done(DeleteRangeResponse gone) ->
          answer(
              TcpServerMeter.Result.OK,
              json -> {
                json.writeNumberField("revision", gone.getHeader().getRevision());
                json.writeBooleanField("deleted", gone.getDeleted() > 0);
              });
      default -> throw new IllegalStateException("not an outcome of a JSON request: " + outcome);
    }
  }

  private void revision(long revision) {
    answer(TcpServerMeter.Result.OK, json -> json.writeNumberField("revision", revision));
  }

  private void found(RangeResponse found) {
    boolean sendable =
        found.getKvsCount() > 0 && (request.base64() || found.getKvs(0).getValue().isValidUtf8());
    if (!hold(found, sendable ? ESCAPED : 0)) {
      return;
    }
    long revision = found.getHeader().getRevision();
    if (found.getKvsCount() == 0) {
      answer(
          TcpServerMeter.Result.NOT_FOUND,
          json -> {
            json.writeNumberField("revision", revision);
            json.writeBooleanField("found", false);
          });
    } else if (sendable) {
      value(revision, found.getKvs(0));
    } else {
      refuse(
          "failed_precondition",
          "the value is not UTF-8: ask with \"encoding\":\"base64\"",
          json -> {});
    }
  }

  private void value(long revision, KeyValue kv) {
    boolean base64 = request.base64();
    answer(
        TcpServerMeter.Result.OK,
        json -> {
          json.writeNumberField("revision", revision);
          json.writeBooleanField("found", true);
          json.writeStringField("value", text(kv.getValue(), base64));
          json.writeNumberField("mod_revision", kv.getModRevision());
        });
  }

  private static String text(ByteString value, boolean base64) {
    return base64 ? Base64.getEncoder().encodeToString(value.toByteArray()) : value.toStringUtf8();
  }
}
