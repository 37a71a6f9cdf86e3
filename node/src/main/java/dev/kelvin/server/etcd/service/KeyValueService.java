package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.v1.DeleteRequest;
import dev.kelvin.proto.v1.DeleteResponse;
import dev.kelvin.proto.v1.GetRequest;
import dev.kelvin.proto.v1.GetResponse;
import dev.kelvin.proto.v1.SetRequest;
import dev.kelvin.proto.v1.SetResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.store.model.Outcome;
import java.util.Map;
import java.util.function.Function;

/**
 * The service {@code kelvin.v1.KeyValue}: sets, gets and deletes one key, with simpler messages
 * than etcd's.
 */
public final class KeyValueService {
  private static final ApiError NEGATIVE_TTL =
      new ApiError(3, "kelvin: ttl_seconds must not be negative");

  private static final SetResponse SET = SetResponse.newBuilder().setSuccess(true).build();

  private final RequestHandler requests;

  public KeyValueService(RequestHandler requests) {
    this.requests = requests;
  }

  public Map<String, Call.Method> methods() {
    return Map.of(
        "Set",
        (in, call) -> set(parse(SetRequest.parser(), in), call),
        "Get",
        (in, call) -> get(parse(GetRequest.parser(), in), call),
        "Delete",
        (in, call) -> delete(parse(DeleteRequest.parser(), in), call));
  }

  private void set(SetRequest request, Exchange call) {
    var answered = new Answered(call, _ -> SET);
    long ttl = request.getTtlSeconds();
    if (ttl < 0) {
      call.refuse(NEGATIVE_TTL);
      return;
    }
    var put = PutRequest.newBuilder().setKey(request.getKey()).setValue(request.getValue()).build();
    if (ttl == 0) {
      requests.writes().put(put, put.toByteArray(), answered);
    } else {
      requests.writes().put(put, ttl, answered);
    }
  }

  private void get(GetRequest request, Exchange call) {
    requests
        .reads()
        .range(
            RangeRequest.newBuilder().setKey(request.getKey()).build(),
            new Answered(call, KeyValueService::got));
  }

  private static MessageLite got(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done(RangeResponse range))) {
      throw new IllegalStateException("not a range's: " + outcome);
    }
    return range.getKvsCount() == 0
        ? GetResponse.getDefaultInstance()
        : GetResponse.newBuilder().setFound(true).setValue(range.getKvs(0).getValue()).build();
  }

  private void delete(DeleteRequest request, Exchange call) {
    var deletion = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    requests
        .writes()
        .delete(deletion, deletion.toByteArray(), new Answered(call, KeyValueService::deleted));
  }

  private static MessageLite deleted(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done(DeleteRangeResponse deletion))) {
      throw new IllegalStateException("not a deletion's: " + outcome);
    }
    return DeleteResponse.newBuilder().setSuccess(true).setFound(deletion.getDeleted() > 0).build();
  }

  /** A call whose outcome is converted to this service's response. */
  private record Answered(Exchange exchange, Function<Outcome, MessageLite> words)
      implements ForwardingExchange {
    @Override
    public void done(Outcome outcome) {
      trace().done(outcome);
      exchange.done(new Outcome.Done(words.apply(outcome)));
    }
  }
}
