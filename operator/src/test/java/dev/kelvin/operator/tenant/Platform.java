package dev.kelvin.operator.tenant;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.FakeAuth;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** The KvCluster infra/demo with its node, and KvTenants, which are called NAMESPACE/NAME here. */
final class Platform implements AutoCloseable {
  static final String CLUSTER = "/apis/kelvin.dev/v1alpha1/namespaces/infra/kvclusters/demo";

  final FakeApiServer api = new FakeApiServer();
  final FakeTenants node = new FakeTenants();
  final List<String> events = new ArrayList<>();

  /** The node answers so many more calls. */
  final AtomicInteger answers = new AtomicInteger(Integer.MAX_VALUE);

  final AuthSession root;
  private final FakeAuth auth;
  private final AdminClient admin = new AdminClient(Duration.ofSeconds(30), Duration.ofSeconds(30));
  private final TenantRounds rounds;
  private final Set<String> ids = new TreeSet<>();
  private int created;

  Platform() throws IOException, AdminException {
    auth =
        new FakeAuth(
            server -> server.addService(node).addService(node.keyService).intercept(new Outage()));
    root = admin.auth(auth.address());
    var user = AuthUserAddRequest.newBuilder().setName("kelvin-operator").setPassword("secret");
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser("kelvin-operator").setRole("root");
    root.call(stub -> stub.userAdd(user.build()));
    root.call(stub -> stub.userGrantRole(grant.build()));
    root.call(stub -> stub.authEnable(AuthEnableRequest.getDefaultInstance()));
    root.logIn("kelvin-operator", "secret");
    api.put(
        secretPath("infra/demo-kelvin-operator"),
        "{kind: Secret, apiVersion: v1, data: {password: c2VjcmV0}}");
    api.put(
        "/api/v1/namespaces/infra/pods/demo-0",
        "{kind: Pod, apiVersion: v1, metadata: {name: demo-0}, status: {podIP: 127.0.0.1}}");
    var clusters = new Clusters(api.client(), admin, _ -> true, auth.address().port());
    rounds =
        new TenantRounds(
            api.client(), clusters, new Reporter(api.client(), "test"), Clock.systemUTC());
  }

  private final class Outage implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (answers.getAndDecrement() > 0) {
        return next.startCall(call, headers);
      }
      call.close(Status.UNAVAILABLE, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  void allow(String namespaces) {
    cluster("tenantNamespaces: [%s]".formatted(namespaces), true);
  }

  void cluster(String spec, boolean available) {
    api.put(
        CLUSTER,
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata: {name: demo, namespace: infra}
        spec: {auth: {}, %s}
        status:
          {leader: demo-0, clusterId: "0000000000000000", conditions: [{type: Available, status: "%s"}]}
        """
            .formatted(spec, available ? "True" : "False"));
  }

  private static String path(String id) {
    return "/apis/kelvin.dev/v1alpha1/namespaces/" + id.replace("/", "/kvtenants/");
  }

  static String secretPath(String id) {
    return "/api/v1/namespaces/" + id.replace("/", "/secrets/");
  }

  void create(String id, String spec) {
    ids.add(id);
    created++;
    api.put(
        path(id),
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvTenant
        metadata:
          {name: %s, namespace: %s, uid: u%d, resourceVersion: "1", generation: 1, creationTimestamp: "%s", finalizers: [%s]}
        spec: {cluster: {name: demo, namespace: infra}, %s}
        """
            .formatted(
                id.substring(id.indexOf('/') + 1),
                id.substring(0, id.indexOf('/')),
                created,
                Instant.ofEpochSecond(created),
                KvTenant.FINALIZER,
                spec));
  }

  void change(String id, String pointer, String yaml) {
    set(path(id), pointer, Serialization.unmarshal("---\n" + yaml, JsonNode.class));
  }

  void delete(String id) {
    change(id, "/metadata/deletionTimestamp", "\"2027-01-01T00:00:00Z\"");
  }

  /** Deletes a KvTenant and its Secret, whatever its finalizers are. */
  void drop(String id) {
    ids.remove(id);
    api.remove(path(id));
    api.remove(secretPath(id + "-tenant"));
  }

  /** Hides a KvTenant from rounds, like a watch that lags behind. */
  void hide(String id) {
    ids.remove(id);
  }

  List<String> ids() {
    return List.copyOf(ids);
  }

  KvTenant tenant(String id) {
    return Serialization.unmarshal(api.held(path(id)), KvTenant.class);
  }

  Condition condition(String id, String type) {
    return requireNonNull(tenant(id).getStatus().conditions()).stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElseThrow();
  }

  String reason(String id) {
    return condition(id, "Ready").getReason();
  }

  Optional<Secret> secret(String id) {
    return Optional.ofNullable(api.held(secretPath(id + "-tenant")))
        .map(json -> Serialization.unmarshal(json, Secret.class));
  }

  /** What the user in a Secret may do; nothing if it cannot log in. */
  Set<String> rights(Secret secret) throws AdminException {
    var user = ClientSecret.text(secret, "username").orElseThrow();
    try (var session = admin.auth(auth.address())) {
      session.logIn(user, ClientSecret.text(secret, "password").orElseThrow());
    } catch (AdminException e) {
      if (e.isFinal()) {
        return Set.of();
      }
      throw e;
    }
    var rights = new TreeSet<String>();
    var query = AuthUserGetRequest.newBuilder().setName(user).build();
    for (var role : root.call(stub -> stub.userGet(query)).getRolesList()) {
      root.call(stub -> stub.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()))
          .getPermList()
          .forEach(
              p ->
                  rights.add(
                      "%s %s %s"
                          .formatted(
                              p.getPermType(),
                              p.getKey().toStringUtf8(),
                              p.getRangeEnd().toStringUtf8())
                          .strip()));
    }
    return Set.copyOf(rights);
  }

  /** All users but the operator's, and all roles. */
  List<String> accounts() throws AdminException {
    var all =
        new ArrayList<>(
            root.call(stub -> stub.userList(AuthUserListRequest.getDefaultInstance()))
                .getUsersList());
    all.addAll(
        root.call(stub -> stub.roleList(AuthRoleListRequest.getDefaultInstance())).getRolesList());
    all.remove("kelvin-operator");
    return all;
  }

  /** Runs a round and carries out its writes to the API server. Returns their number. */
  int round() {
    rounds.run(new ClusterName("infra", "demo"), ids.stream().map(this::tenant).toList());
    int count = api.writes.size();
    api.writes.forEach(this::carryOut);
    api.writes.clear();
    ids().stream().filter(id -> tenant(id).getFinalizers().isEmpty()).forEach(this::drop);
    return count;
  }

  private void carryOut(FakeApiServer.Asked write) {
    var body = write.body();
    if (write.method().equals("PATCH")) {
      body.forEach(step -> set(write.path(), step.get("path").asText(), step.get("value")));
    } else if (write.path().endsWith("/status")) {
      set(write.path().replace("/status", ""), "/status", body.get("status"));
    } else if (write.path().endsWith("/events")) {
      events.add(body.get("type").asText() + " " + body.get("reason").asText());
    } else {
      ((ObjectNode) body.get("metadata")).put("resourceVersion", "1");
      api.put(write.path() + "/" + body.at("/metadata/name").asText(), body.toString());
    }
  }

  void set(String path, String pointer, JsonNode value) {
    var object = Serialization.unmarshal(api.held(path), JsonNode.class);
    var field = JsonPointer.compile(pointer);
    ((ObjectNode) object.at(field.head())).set(field.last().getMatchingProperty(), value);
    api.put(path, object.toString());
  }

  @Override
  public void close() {
    root.close();
    admin.close();
    auth.close();
    api.close();
  }
}
