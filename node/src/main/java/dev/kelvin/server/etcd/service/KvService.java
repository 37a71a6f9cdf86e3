package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;
import static dev.kelvin.server.etcd.wire.RequestParser.parseWrite;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.etcd.stream.OpenStreams;
import dev.kelvin.server.etcd.stream.RangeStreamCall;
import dev.kelvin.server.etcd.stream.ServerStreamCall;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.EventLoops;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;

/**
 * The service {@code etcdserverpb.KV}. A write is parsed completely before it is proposed, because
 * every member must be able to parse what is in the log.
 */
public final class KvService {
  private static final String TXN = KVGrpc.getTxnMethod().getFullMethodName();

  private final RequestHandler requests;

  private final ResponseEncoder answers;
  private final EventLoops eventLoops;
  private final OpenStreams open;

  public KvService(
      RequestHandler requests, ResponseEncoder answers, EventLoops eventLoops, OpenStreams open) {
    this.requests = requests;

    this.answers = answers;
    this.eventLoops = eventLoops;
    this.open = open;
  }

  public Map<String, Call.Method> methods() {
    return Map.of(
        "Range",
        (in, call) -> requests.reads().range(parse(RangeRequest.parser(), in), call),
        "Put",
        (in, call) -> parseWrite(PutRequest.parser(), in, call, requests.writes()::put),
        "DeleteRange",
        (in, call) -> parseWrite(DeleteRangeRequest.parser(), in, call, requests.writes()::delete),
        "Txn",
        (in, call) ->
            requests
                .shares()
                .of(call)
                .transactions()
                .admit(in, call, held -> Call.handle(this::txn, TXN, in, held)),
        "Compact",
        (in, call) ->
            parseWrite(
                CompactionRequest.parser(),
                in,
                call,
                (request, _, exchange) -> requests.writes().compact(request, exchange)));
  }

  private void txn(byte[] request, Exchange exchange) throws InvalidProtocolBufferException {
    parseWrite(TxnRequest.parser(), request, exchange, requests.writes()::txn);
  }

  public Map<String, ServerCallHandler<byte[], byte[]>> streams() {
    return Map.of("RangeStream", this::rangeStream);
  }

  private ServerCall.Listener<byte[]> rangeStream(
      ServerCall<byte[], byte[]> call, Metadata headers) {
    return ServerStreamCall.open(
        call,
        headers,
        needsLeader -> requests.admission().admit(needsLeader, false),
        open,
        () -> new RangeStreamCall(call, eventLoops.current(), requests, answers, open));
  }
}
