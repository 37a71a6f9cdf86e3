package dev.kelvin.chaos;

import static java.util.stream.Collectors.toSet;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantsGrpc;
import dev.kelvin.store.Feed;
import dev.kelvin.store.TenantModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** The tenants of a run. While they write, authentication is on, and all other clients are root. */
@NullMarked
final class Tenancy {
  private static final Map<String, List<String>> USERS =
      Map.of("tenant-a", List.of("ann", "abe"), "tenant-b", List.of("bea", "bob"));
  private static final String ROOT = "root";
  private static final String PASSWORD = "pencil";
  private static final long MAX_KEYS = 25;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Cluster cluster;
  private final AtomicLong leaseIds;
  private final Consumer<String> complain;
  private final List<TenantClient> clients = new ArrayList<>();
  private long startRevision;

  /** Adds the tenants and their users. */
  Tenancy(Cluster cluster, AtomicLong leaseIds, Consumer<String> complain) {
    this.cluster = cluster;
    this.leaseIds = leaseIds;
    this.complain = complain;
    addUser(ROOT, ROOT);
    USERS.forEach(
        (name, users) -> {
          var prefix = Feed.bytes(name + "/");
          tenants(first())
              .add(
                  Tenant.newBuilder().setName(name).setPrefix(prefix).setMaxKeys(MAX_KEYS).build());
          auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
          var right =
              Permission.newBuilder()
                  .setPermType(Permission.Type.READWRITE)
                  .setKey(prefix)
                  .setRangeEnd(Feed.bytes(name + "0"));
          auth()
              .roleGrantPermission(
                  AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(right).build());
          users.forEach(user -> addUser(user, name));
        });
  }

  private void addUser(String user, String role) {
    auth().userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
    auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  private NodeProcess first() {
    return cluster.wanted().getFirst().process;
  }

  private AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(first().kv().getChannel()).withDeadlineAfter(PATIENCE);
  }

  private static TenantsGrpc.TenantsBlockingStub tenants(NodeProcess node) {
    return TenantsGrpc.newBlockingStub(node.kv().getChannel()).withDeadlineAfter(PATIENCE);
  }

  private String logIn(String user) {
    return auth()
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(PASSWORD).build())
        .getToken();
  }

  /** Enables authentication, and starts a client for each user. */
  void start(Function<String, RandomGenerator> randoms) {
    awaitMembers();
    startRevision = revision(first());
    auth().authEnable(AuthEnableRequest.getDefaultInstance());
    useToken(logIn(ROOT));
    clients.clear();
    USERS.forEach(
        (tenant, users) ->
            users.forEach(
                user ->
                    clients.add(
                        new TenantClient(
                            cluster, tenant, user, logIn(user), leaseIds, randoms.apply(user)))));
  }

  void stop() throws InterruptedException {
    for (var client : clients) {
      client.stop();
    }
  }

  /**
   * Checks the counts and the authors of each member, with all faults gone.
   *
   * @return the number of acknowledged puts
   */
  int verify() {
    var puts = new HashMap<Long, String>();
    clients.forEach(client -> puts.putAll(client.puts));
    if (puts.isEmpty()) {
      complain.accept("no put of a tenant was acknowledged");
    }
    awaitMembers();
    for (var member : cluster.wanted()) {
      // A write without an answer can still arrive between the reads.
      var faults = new ArrayList<String>();
      Poll.until(
          () -> "a rest of " + member,
          PATIENCE,
          () -> {
            long revision = revision(member.process);
            var leases = leases(member.process);
            faults.clear();
            checkUsage(member, leases, faults::add);
            checkAuthors(member, revision, puts, faults::add);
            return revision == revision(member.process) && leases.equals(leases(member.process));
          });
      faults.forEach(complain);
    }
    return puts.size();
  }

  private void checkUsage(Member member, Set<Long> leases, Consumer<String> fault) {
    var model = new TenantModel();
    for (var kv : member.process.kv().range(Feed.range("tenant-", "tenant.")).getKvsList()) {
      model.keys.put(
          kv.getKey().toStringUtf8(), new TenantModel.Value(kv.getValue().size(), kv.getLease()));
    }
    for (var client : clients) {
      client.leases.stream()
          .filter(leases::contains)
          .forEach(lease -> model.leases.put(lease, new TenantModel.Granted(client.tenant, false)));
    }
    var all = tenants(member.process).list(TenantListRequest.getDefaultInstance()).getTenantsList();
    if (all.size() != USERS.size()) {
      fault.accept("%s has %d tenants".formatted(member, all.size()));
    }
    for (var usage : all) {
      var counted = new TenantModel.Usage(usage.getBytes(), usage.getKeys(), usage.getLeases());
      var expected = model.usage(usage.getTenant());
      if (!counted.equals(expected) || expected.keys() > MAX_KEYS) {
        fault.accept(
            "%s counts %s for %s, which has %s and a limit of %d keys"
                .formatted(member, counted, usage.getTenant().getName(), expected, MAX_KEYS));
      }
    }
  }

  private void checkAuthors(
      Member member, long revision, Map<Long, String> puts, Consumer<String> fault) {
    var history = HistoryGrpc.newBlockingStub(member.process.kv().getChannel());
    var request =
        EventsRequest.newBuilder()
            .setKey(Feed.bytes("tenant-"))
            .setRangeEnd(Feed.bytes("tenant."))
            .setAfterRevision(startRevision)
            .setThroughRevision(revision);
    var unseen = new HashMap<>(puts);
    EventsResponse page;
    do {
      page = history.withDeadlineAfter(PATIENCE).events(request.build());
      for (var event : page.getEventsList()) {
        var kv = event.getKv();
        unseen.remove(kv.getModRevision(), kv.getKey().toStringUtf8());
        if (!event.getAuthor().equals(TenantClient.authorOf(kv))) {
          fault.accept("%s has a wrong author: %s".formatted(member, event));
          return;
        }
      }
      request.setFrom(page.getNext());
    } while (page.hasNext());
    if (!unseen.isEmpty()) {
      fault.accept("the history of %s lacks acknowledged puts: %s".formatted(member, unseen));
    }
  }

  private static long revision(NodeProcess node) {
    return node.kv().range(Feed.range("any", "")).getHeader().getRevision();
  }

  /** Only those of tenants. */
  private Set<Long> leases(NodeProcess node) {
    return node
        .leases()
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .filter(lease -> clients.stream().anyMatch(client -> client.leases.contains(lease)))
        .collect(toSet());
  }

  void revokeLeases() {
    leases(first()).forEach(lease -> first().leases().leaseRevoke(Feed.revoke(lease)));
  }

  void disableAuthentication() {
    auth().authDisable(AuthDisableRequest.getDefaultInstance());
    useToken("");
    awaitMembers();
  }

  private void useToken(String token) {
    cluster.all().forEach(member -> member.process.token(token));
  }

  /** A connection can still be that of an earlier process, and a member can lag. */
  private void awaitMembers() {
    for (var member : cluster.wanted()) {
      member.process.awaitServing();
    }
  }
}
