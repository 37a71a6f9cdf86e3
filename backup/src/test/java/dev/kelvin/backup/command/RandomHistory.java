package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.kelvin.client.Client;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.tenant.TenantList;
import dev.kelvin.proto.tenant.TenantListRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Makes random changes to a primary, and knows each state that it has had without asking it. */
@NullMarked
final class RandomHistory {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final int TTL_SECONDS = 3600;

  /**
   * What clients can read.
   *
   * @param authors of the newest version of each key
   */
  record Model(
      long revision,
      long compactRevision,
      Map<String, KeyValue> keys,
      Map<String, String> authors,
      Set<Long> leases,
      Set<String> users,
      Set<String> tenants) {}

  final List<Model> states = new ArrayList<>();
  private final Random random;
  private final TreeMap<String, KeyValue> keys = new TreeMap<>();
  private final Map<String, String> authors = new HashMap<>();
  private final TreeSet<Long> leases = new TreeSet<>();
  private final TreeSet<String> users = new TreeSet<>(Set.of("root", "alice"));
  private final TreeSet<String> tenants = new TreeSet<>();
  private long revision = 1;
  private long compactRevision;

  /** The revisions before it may be skipped ones, which a compaction does not take literally. */
  private long skipEnd;

  RandomHistory(Random random, Site primary) {
    this.random = random;
    primary.succeeded(primary.kelvin("user", "add", "alice:secret"));
    primary.succeeded(primary.kelvin("user", "grant-role", "alice", "root"));
    remember();
  }

  Model now() {
    return states.getLast();
  }

  private void remember() {
    states.add(
        new Model(
            revision,
            compactRevision,
            Map.copyOf(keys),
            Map.copyOf(authors),
            Set.copyOf(leases),
            Set.copyOf(users),
            Set.copyOf(tenants)));
  }

  /** Goes on from an earlier state, as a failover does. */
  void restart(Model state, long bumpedRevision) {
    keys.clear();
    keys.putAll(state.keys());
    authors.clear();
    authors.putAll(state.authors());
    leases.clear();
    leases.addAll(state.leases());
    users.clear();
    users.addAll(state.users());
    tenants.clear();
    tenants.addAll(state.tenants());
    revision = bumpedRevision;
    skipEnd = bumpedRevision;
    compactRevision = state.compactRevision();
    remember();
  }

  void change(Site primary, int times) {
    try (var alice = primary.clientOf("alice", "secret")) {
      for (int i = 0; i < times; i++) {
        boolean byRoot = random.nextBoolean();
        change(primary, byRoot ? primary.client : alice, byRoot ? "root" : "alice");
        remember();
      }
    }
  }

  private void change(Site site, Client client, String author) {
    var folder = "folder" + random.nextInt(4);
    switch (random.nextInt(16)) {
      case 0, 1 -> {
        long lease = random.nextLong(1, Long.MAX_VALUE);
        client.call(
            Method.GRANT, LeaseGrantRequest.newBuilder().setID(lease).setTTL(TTL_SECONDS).build());
        leases.add(lease);
      }
      case 2 -> {
        long lease = anyLease();
        if (lease != 0) {
          client.call(Method.REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
          leases.remove(lease);
          delete(kv -> kv.getLease() == lease);
        }
      }
      case 3 -> {
        client.call(
            Method.DELETE,
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(folder + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(folder + "0"))
                .build());
        delete(kv -> kv.getKey().toStringUtf8().startsWith(folder + "/"));
      }
      case 4 -> {
        var user = "user" + random.nextInt(3);
        boolean added = users.add(user) || !users.remove(user);
        site.succeeded(
            added
                ? site.kelvin("user", "add", user, "--no-password")
                : site.kelvin("user", "delete", user));
      }
      case 5 -> {
        boolean added = tenants.add(folder) || !tenants.remove(folder);
        site.succeeded(
            added
                ? site.kelvin(
                    "tenant", "add", folder, "--prefix", folder + "/", "--max-keys", "100000")
                : site.kelvin("tenant", "remove", folder));
      }
      case 6 -> {
        if (revision > compactRevision) {
          compactRevision = Math.max(skipEnd, random.nextLong(compactRevision, revision) + 1);
          client.call(
              Method.COMPACT,
              CompactionRequest.newBuilder()
                  .setRevision(compactRevision)
                  .setPhysical(true)
                  .build());
          authors
              .keySet()
              .removeIf(
                  key -> Objects.requireNonNull(keys.get(key)).getModRevision() < compactRevision);
        }
      }
      // It is more than one page of the journal, and than one request to the standby.
      case 7 -> put(client, author, folder, 120, 11_000);
      default -> put(client, author, folder, 1 + random.nextInt(3), 20);
    }
  }

  private long anyLease() {
    return leases.isEmpty() ? 0 : List.copyOf(leases).get(random.nextInt(leases.size()));
  }

  private void put(Client client, String author, String folder, int count, int valueBytes) {
    var txn = TxnRequest.newBuilder();
    int first = random.nextInt(20);
    long lease = random.nextBoolean() ? anyLease() : 0;
    for (int i = 0; i < count; i++) {
      var value = new byte[valueBytes];
      random.nextBytes(value);
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(ByteString.copyFromUtf8(folder + "/" + (first + i)))
          .setValue(ByteString.copyFrom(value))
          .setLease(lease);
    }
    assertEquals(++revision, client.call(Method.TXN, txn.build()).getHeader().getRevision());
    txn.getSuccessList().forEach(operation -> write(operation.getRequestPut(), author));
  }

  /** Notes a put of root that was made elsewhere. */
  void acknowledged(PutRequest put, long putRevision) {
    assertEquals(++revision, putRevision, "the revision of " + put.getKey().toStringUtf8());
    write(put, "root");
    remember();
  }

  private void write(PutRequest put, String author) {
    var key = put.getKey().toStringUtf8();
    var before = keys.getOrDefault(key, KeyValue.newBuilder().setCreateRevision(revision).build());
    keys.put(
        key,
        before.toBuilder()
            .setKey(put.getKey())
            .setValue(put.getValue())
            .setLease(put.getLease())
            .setModRevision(revision)
            .setVersion(before.getVersion() + 1)
            .build());
    authors.put(key, author);
  }

  private void delete(Predicate<KeyValue> which) {
    if (keys.values().removeIf(which)) {
      revision++;
      authors.keySet().retainAll(keys.keySet());
    }
  }

  /** Reads a primary or a standby to which nobody writes. */
  static Model read(Site site) {
    var client = site.client;
    var history = site.standing().status().getHistory();
    long revision = history.getNow().getPosition().getRevision();
    var all =
        RangeRequest.newBuilder()
            .setKey(ALL)
            .setRangeEnd(ALL)
            .setSerializable(true)
            .setRevision(revision);
    var keys = new HashMap<String, KeyValue>();
    var authors = new HashMap<String, String>();
    for (var kv : client.call(Method.LOCAL_RANGE, all.build()).getKvsList()) {
      var key = kv.getKey().toStringUtf8();
      keys.put(key, kv);
      var newest = VersionsRequest.newBuilder().setKey(kv.getKey()).setLimit(1).build();
      var version = client.call(HistoryMethods.VERSIONS, newest).getVersions(0);
      if (version.hasAuthor()) {
        assertEquals(Author.Cause.REQUEST, version.getAuthor().getCause());
        authors.put(key, version.getAuthor().getUser());
      }
    }
    var list =
        new Method<TenantListRequest, TenantList>(
            "/kelvin.tenant.v1.Tenants/List", TenantList.parser(), true, true);
    return new Model(
        revision,
        history.getCompactRevision(),
        keys,
        authors,
        client.call(Method.LEASES, LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
            .map(LeaseStatus::getID)
            .collect(Collectors.toSet()),
        Set.copyOf(
            client.call(Method.USER_LIST, AuthUserListRequest.getDefaultInstance()).getUsersList()),
        client.call(list, TenantListRequest.getDefaultInstance()).getTenantsList().stream()
            .map(usage -> usage.getTenant().getName())
            .collect(Collectors.toSet()));
  }

  /** Says what differs, without the values. */
  void check(Site site) {
    var expected = now();
    var found = read(site);
    assertEquals(summary(expected), summary(found));
    assertTrue(expected.equals(found), "the values differ");
  }

  private static String summary(Model state) {
    return List.of(
            state.revision(),
            state.compactRevision(),
            new TreeMap<>(Maps.transformValues(state.keys(), KeyValue::getModRevision)),
            new TreeMap<>(state.authors()),
            new TreeSet<>(state.leases()),
            new TreeSet<>(state.users()),
            new TreeSet<>(state.tenants()))
        .toString();
  }
}
