package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.PeerUrls;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.Member;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberAddResponse;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberListResponse;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteResponse;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveResponse;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The service {@code etcdserverpb.Cluster}. */
@GrpcService
final class ClusterService implements BindableService {
  private final ServiceContext context;
  private final Node node;
  private final RequestHandler requests;
  private final ResponseEncoder answers;

  ClusterService(ServiceContext context) {
    this.context = context;
    node = context.node;
    requests = context.requests;
    answers = context.answers;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return context.bind(ClusterGrpc.getServiceDescriptor(), methods(), Map.of());
  }

  private Map<String, Call.Method> methods() {
    return Map.of(
        "MemberList",
        (in, call) -> list(parse(MemberListRequest.parser(), in), call),
        "MemberAdd",
        (in, call) -> add(parse(MemberAddRequest.parser(), in), call),
        "MemberRemove",
        (in, call) -> remove(parse(MemberRemoveRequest.parser(), in), call),
        "MemberUpdate",
        (in, call) -> update(parse(MemberUpdateRequest.parser(), in), call),
        "MemberPromote",
        (in, call) -> promote(parse(MemberPromoteRequest.parser(), in), call));
  }

  private void list(MemberListRequest request, Exchange exchange) {
    if (request.getLinearizable()) {
      requests.admission().linearizable(request, exchange, () -> exchange.done(members()));
      return;
    }
    var error = requests.admission().admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else {
      requests.admission().require(request, exchange, () -> exchange.done(members()));
    }
  }

  // As in etcd, the headers of this service have no revision.
  private Outcome members() {
    return new Outcome.Done(
        MemberListResponse.newBuilder()
            .setHeader(answers.header(0))
            .addAllMembers(said(node.cluster().members()))
            .build());
  }

  private void add(MemberAddRequest request, Exchange exchange) {
    var urls = request.getPeerURLsList();
    if (!PeerUrls.valid(urls)) {
      exchange.refuse(ApiError.BAD_URLS);
      return;
    }
    change(
        request,
        PeerUrls.add(PeerUrls.asKnown(urls, node.cluster()), request.getIsLearner()),
        exchange,
        (member, members) ->
            MemberAddResponse.newBuilder()
                .setHeader(answers.header(0))
                .setMember(said(member))
                .addAllMembers(said(members))
                .build());
  }

  private void remove(MemberRemoveRequest request, Exchange exchange) {
    change(
        request,
        new MemberChange.Remove(request.getID()),
        exchange,
        (member, members) ->
            MemberRemoveResponse.newBuilder()
                .setHeader(answers.header(0))
                .addAllMembers(said(members))
                .build());
  }

  private void update(MemberUpdateRequest request, Exchange exchange) {
    var urls = request.getPeerURLsList();
    if (!PeerUrls.valid(urls)) {
      exchange.refuse(ApiError.BAD_URLS);
      return;
    }
    change(
        request,
        new MemberChange.Update(request.getID(), urls),
        exchange,
        (member, members) ->
            MemberUpdateResponse.newBuilder()
                .setHeader(answers.header(0))
                .addAllMembers(said(members))
                .build());
  }

  private void promote(MemberPromoteRequest request, Exchange exchange) {
    change(
        request,
        new MemberChange.Promote(request.getID()),
        exchange,
        (member, members) ->
            MemberPromoteResponse.newBuilder()
                .setHeader(answers.header(0))
                .addAllMembers(said(members))
                .build());
  }

  private void change(
      MessageLite request,
      MemberChange change,
      Exchange exchange,
      BiFunction<dev.kelvin.store.model.Member, List<dev.kelvin.store.model.Member>, MessageLite>
          response) {
    var error = requests.admission().admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else {
      requests.admission().requireRoot(request, exchange, () -> change(change, exchange, response));
    }
  }

  private void change(
      MemberChange change,
      Exchange exchange,
      BiFunction<dev.kelvin.store.model.Member, List<dev.kelvin.store.model.Member>, MessageLite>
          response) {
    node.changes()
        .change(
            change,
            new MemberChanges.Answer() {
              @Override
              public void done(
                  dev.kelvin.store.model.Member member,
                  List<dev.kelvin.store.model.Member> members) {
                exchange
                    .executor()
                    .execute(
                        () -> exchange.done(new Outcome.Done(response.apply(member, members))));
              }

              @Override
              public void refused(ApiError refusal) {
                exchange.executor().execute(() -> exchange.refuse(refusal));
              }
            });
  }

  private static List<Member> said(List<dev.kelvin.store.model.Member> members) {
    return members.stream().map(ClusterService::said).toList();
  }

  private static Member said(dev.kelvin.store.model.Member member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
