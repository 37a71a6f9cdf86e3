package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.NewCluster;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.SnapshotExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The usage and the limits of tenants in two members, in restored copies, and in a model. */
class TenantsTest {
  private static final StoreConfig CONFIG = StoreConfig.sized(4 << 20, 16 << 20);

  /** Writes deletions of more than three keys in parts. */
  private static final StoreConfig TINY = StoreConfig.simulated();

  private static final long CLUSTER = 7;
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final MemberChange.Found FOUND =
      new MemberChange.Found(
          CLUSTER,
          new Member(
              1, "n", List.of("http://n:1"), List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION));

  @TempDir Path dir;
  private Store store;
  private Feed feed;
  private TenantModel model = new TenantModel();
  private Random random;
  private long lastLease;
  private int refusals;

  @BeforeEach
  void open() {
    store = Store.open(directory("first"), CONFIG);
    feed = new Feed(store);
    feed.run(FOUND);
    feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(3).build());
    feed.run(Users.add("root", "hash"));
    feed.run(Users.grant("root", "root"));
    for (var name : NAMES) {
      feed.run(Users.add(name, "hash"));
      feed.run(Users.addRole(name));
      feed.run(Users.permit(name, Permission.Type.READWRITE, name + "/", name + "0"));
      feed.run(Users.permit(name, Permission.Type.READ, "compact_rev_key", ""));
      feed.run(Users.grant(name, name));
    }
    feed.run(Users.ENABLE);
    as("root");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private FileStoreDirectory directory(String name) {
    return FileStoreDirectory.open(dir.resolve(name));
  }

  private void as(String user) {
    feed.client = Users.client(store.auth(), user);
  }

  private static Tenant.Builder tenant(String name) {
    return Tenant.newBuilder().setName(name).setPrefix(Feed.bytes(name + "/"));
  }

  private Outcome add(Tenant.Builder tenant) {
    return feed.run(TenantCommand.newBuilder().setAdd(tenant).setStepKeys(100).build());
  }

  private static String error(Outcome outcome) {
    return outcome instanceof Outcome.Failed(var error) ? error.text() : "";
  }

  private static void assertRefused(String part, Outcome outcome) {
    assertTrue(error(outcome).contains(part), outcome::toString);
  }

  private Path save(SnapshotExport.Format format) throws IOException {
    var file = Files.createTempFile(dir, "snapshot", ".db");
    try (var export = store.export(format, 0, "test");
        var out = Files.newOutputStream(file)) {
      export.writeTo(out);
    }
    return file;
  }

  private Store restore(Path file) {
    var directory = directory(file.getFileName() + ".restored");
    new Restoration(file, 0, false).restore(directory, CONFIG, new NewCluster(FOUND));
    return Store.open(directory, CONFIG);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void countsEqualThoseOfAModelAndNoLimitIsPassed(int seed) throws IOException {
    random = new Random(seed);
    var at = store.historyStatus().getNow().getPosition();
    feed.run(HoldRequest.newBuilder().setClusterId(CLUSTER).setPosition(at).build());
    var first = save(SnapshotExport.Format.NATIVE);
    var follower = Store.open(directory("second"), TINY);
    try {
      install(follower);
      for (int round = 1; round <= 40; round++) {
        var entries = new ArrayList<Entry>();
        feed.follower = entries::addAll;
        for (int i = 0; i < 40; i++) {
          step();
          assertUsage(store);
        }
        if (round % 13 == 0) {
          install(follower);
        } else {
          follower.apply(entries, StateMachine.Listener.NOBODY);
        }
        if (round % 7 == 0) {
          follower.flush();
          follower.close();
          follower = Store.open(directory("second"), TINY);
        }
        assertUsage(follower);
        assertEquals(store.hash(), follower.hash());
        if (round % 20 == 0) {
          try (var restored =
              restore(
                  save(round == 20 ? SnapshotExport.Format.ETCD : SnapshotExport.Format.NATIVE))) {
            assertUsage(restored);
            assertEquals(store.digest().getDigest(), restored.digest().getDigest());
          }
        }
      }
    } finally {
      follower.close();
    }
    assertBackupGivesTheSame(first, at);
    assertTrue(refusals > 20, "refusals: " + refusals);
    assertEquals(List.of(), store.alarms());
  }

  private void install(Store follower) throws IOException {
    var checkpoint = store.checkpoint();
    var path = dir.resolve("second").resolve(Long.toString(1000 + store.applied().index()));
    Files.move(Path.of(checkpoint.path()), path);
    follower.install(new StateMachine.Snapshot(checkpoint.meta(), path.toString()));
  }

  private void assertBackupGivesTheSame(Path snapshot, JournalPosition from) throws IOException {
    var now = store.historyStatus().getNow().getPosition();
    try (var replay = SnapshotReplay.open(snapshot, Files.createDirectory(dir.resolve("work")))) {
      for (var at = from; !at.equals(now); ) {
        var request = ChangesRequest.newBuilder().setClusterId(CLUSTER).setAfter(at).build();
        var page =
            (ChangesResponse)
                ((Outcome.Done) store.history(past -> past.changes(request, 0))).response();
        replay.apply(page, now);
        at = page.getThrough();
      }
      var copy = (Store) replay.reader();
      // The leader of a restored cluster counts what is left.
      var leader = new Feed(copy);
      model
          .tenants
          .keySet()
          .forEach(
              name ->
                  leader.run(TenantCommand.newBuilder().setCount(name).setStepKeys(100).build()));
      assertUsage(copy);
      assertEquals(store.digest().getDigest(), copy.digest().getDigest());
    }
  }

  private static boolean isCounting(Store member, String tenant) {
    return !member.tenants().named(tenant).row().getUncountedKey().isEmpty();
  }

  private void assertUsage(Store member) {
    assertEquals(
        List.copyOf(model.tenants.values()),
        member.tenants().all().stream().map(account -> account.row().getTenant()).toList());
    for (var account : member.tenants().all()) {
      if (!isCounting(member, account.name())) {
        var row = account.row();
        assertEquals(
            model.usage(row.getTenant()),
            new TenantModel.Usage(row.getBytes(), row.getKeys(), member.leaseCount(account.name())),
            account.name());
      }
    }
  }

  private void step() {
    var name = NAMES.get(random.nextInt(NAMES.size()));
    as(name);
    var owner = model.tenants.containsKey(name) ? name : "";
    var next = model.copy();
    switch (random.nextInt(20)) {
      case 0, 1 -> changeTenant(name);
      case 2, 3 -> {
        next.leases.put(++lastLease, new TenantModel.Granted(owner, false));
        judge(next, () -> feed.run(Feed.grant(lastLease, 9)));
      }
      case 4, 5 -> {
        var put = put(name).toBuilder().setLease(++lastLease).build();
        next.leases.put(lastLease, new TenantModel.Granted(owner, true));
        next.apply(put);
        judge(next, () -> feed.run(CommandKind.TIMED_PUT, new PutWithTtl(9, put).encode()));
      }
      case 6, 7 -> {
        as("root");
        long lease = lease(_ -> true);
        feed.run(new LeaseCommand.Expire(Feed.TERM, lease == 0 ? -1 : lease));
        if (lease != 0) {
          model.end(lease);
        }
      }
      default -> {
        var request = request(name);
        next.apply(request);
        judge(next, () -> feed.run(request));
      }
    }
  }

  private MessageLite request(String name) {
    int kind = random.nextInt(12);
    if (kind < 6) {
      return put(name);
    }
    as("root");
    if (kind == 6) {
      return delete();
    }
    if (kind == 7) {
      return put(name).toBuilder().setLease(lease(lease -> !lease.own())).build();
    }
    var absent =
        Compare.newBuilder()
            .setKey(Feed.bytes(key(name)))
            .setTarget(Compare.CompareTarget.VERSION)
            .setVersion(0);
    return TxnRequest.newBuilder()
        .addCompare(absent)
        .addAllSuccess(operations())
        .addAllFailure(operations())
        .build();
  }

  /** Deletions can overlap each other, but no put, as the servers demand it. */
  private List<RequestOp> operations() {
    var puts = new TreeMap<String, RequestOp>();
    for (int i = random.nextInt(5); i > 0; i--) {
      var put = put(NAMES.get(random.nextInt(NAMES.size())));
      puts.put(put.getKey().toStringUtf8(), RequestOp.newBuilder().setRequestPut(put).build());
    }
    var operations = new ArrayList<RequestOp>();
    for (int i = random.nextInt(3); i > 0; i--) {
      var delete = delete();
      var from = delete.getKey().toStringUtf8();
      puts.keySet()
          .removeIf(
              key ->
                  key.equals(from)
                      || (key.compareTo(from) > 0
                          && key.compareTo(delete.getRangeEnd().toStringUtf8()) < 0));
      operations.add(RequestOp.newBuilder().setRequestDeleteRange(delete).build());
    }
    operations.addAll(puts.values());
    Collections.shuffle(operations, random);
    return operations;
  }

  private String key(String name) {
    return name + "/" + (char) ('a' + random.nextInt(16));
  }

  private PutRequest put(String name) {
    return Feed.put(key(name), "v".repeat(random.nextInt(random.nextInt(4) == 0 ? 9000 : 300)));
  }

  private DeleteRangeRequest delete() {
    var name = NAMES.get(random.nextInt(NAMES.size()));
    var last = random.nextInt(8) == 0 ? NAMES.getLast() : name;
    return Feed.delete(key(name), random.nextBoolean() ? "" : key(last));
  }

  private long lease(Predicate<TenantModel.Granted> wanted) {
    var ids =
        model.leases.keySet().stream().filter(id -> wanted.test(model.leases.get(id))).toList();
    return ids.isEmpty() ? 0 : ids.get(random.nextInt(ids.size()));
  }

  private void changeTenant(String name) {
    as("root");
    var limits =
        tenant(name)
            .setMaxBytes(random.nextInt(5) * 4000L)
            .setMaxKeys(random.nextInt(12))
            .setMaxLeases(random.nextInt(4))
            .setMaxReadBytesPerSecond(lastLease % 3 * 1000)
            .build();
    var command = TenantCommand.newBuilder().setStepKeys(3);
    if (!model.tenants.containsKey(name)) {
      model.tenants.put(name, command.setAdd(limits).getAdd());
    } else if (isCounting(store, name)) {
      command.setCount(name);
    } else if (random.nextInt(6) == 0) {
      model.tenants.remove(command.setRemove(limits).getRemove().getName());
    } else {
      model.tenants.put(name, command.setSet(limits).getSet());
    }
    assertEquals("", error(feed.run(command.build())));
  }

  /** Runs a request, and checks that it is refused if it passes a limit, and only then. */
  private void judge(TenantModel next, Supplier<Outcome> request) {
    var passing =
        model.tenants.values().stream().filter(tenant -> model.passesLimit(next, tenant)).toList();
    // The store knows less while it counts, and lets a tenant above a lowered limit make small
    // updates.
    boolean certain =
        passing.stream()
            .anyMatch(
                tenant ->
                    !isCounting(store, tenant.getName())
                        && store.tenants().named(tenant.getName()).row().getCeilingBytes()
                            == tenant.getMaxBytes());
    long revision = store.revision();
    var outcome = request.get();
    if (error(outcome).isEmpty()) {
      assertFalse(certain, passing::toString);
      model = next;
    } else {
      refusals++;
      assertTrue(ApiError.isTenantFull(error(outcome)) && !passing.isEmpty(), outcome::toString);
      assertEquals(revision, store.revision());
    }
  }

  @Test
  void aFullTenantStillUpdatesItsKeysALittleAlsoAboveALoweredLimit() {
    add(tenant("a").setMaxBytes(100_000));
    assertEquals("", error(feed.run(Feed.put("a/1", "v".repeat(98_997)))));
    assertRefused(
        "tenant a is full: the write needs 4 B, and 0 B of 97.7 KiB are left",
        feed.run(Feed.put("a/2", "v")));
    assertEquals("", error(feed.run(Feed.put("a/1", "v".repeat(99_997)))));
    assertRefused("is full", feed.run(Feed.put("a/1", "v".repeat(99_998))));

    feed.run(TenantCommand.newBuilder().setSet(tenant("a").setMaxBytes(10_000)).build());
    assertEquals("", error(feed.run(Feed.put("a/1", "v".repeat(100_097)))));
    assertRefused("is full", feed.run(Feed.put("a/1", "v".repeat(100_098))));
    assertEquals("", error(feed.run(Feed.put("a/1", "v".repeat(50_000)))));
    assertRefused("is full", feed.run(Feed.put("a/1", "v".repeat(50_101))));
  }

  @Test
  void prefixesNeverOverlapAndOnlyRootChangesTenants() {
    add(tenant("a"));
    assertRefused("exists already", add(tenant("a")));
    for (var prefix : List.of("a", "a/", "a/b")) {
      assertRefused(
          "overlaps a/, which tenant a has", add(tenant("b").setPrefix(Feed.bytes(prefix))));
    }
    assertRefused("1 to 1024 bytes", add(tenant("b").clearPrefix()));
    assertRefused("letters, digits", add(tenant("b\n")));
    assertRefused("0 for none", add(tenant("b").setMaxKeys(-1)));
    assertRefused(
        "cannot change",
        feed.run(TenantCommand.newBuilder().setSet(tenant("b").setName("a")).build()));
    assertRefused("a limit must be", add(tenant("c").setMaxReadBytesPerSecond(-1)));
    as("b");
    assertRefused("permission denied", add(tenant("b")));
  }

  @Test
  void aUserBelongsToTheTenantWithinWhichItCanWrite() {
    NAMES.forEach(name -> add(tenant(name)));
    feed.run(Users.grant("b", "a"));
    feed.run(Users.permit("c", Permission.Type.WRITE, "c/", "d"));
    feed.run(Users.permit("a", Permission.Type.READ, "shared/", "shared0"));
    assertEquals("a", store.tenants().ofUser(store.auth(), "a").name());
    for (var user : List.of("b", "c", "root", "nobody")) {
      assertNull(store.tenants().ofUser(store.auth(), user), user);
    }
  }

  @Test
  void aTenantCannotUseOrEndTheLeaseOfAnother() {
    NAMES.forEach(name -> add(tenant(name)));
    as("a");
    feed.run(Feed.grant(5, 9));
    as("b");
    assertRefused("permission denied", feed.run(Feed.put("b/k", "v", 5)));
    assertRefused("permission denied", feed.run(Feed.revoke(5)));
    as("a");
    assertEquals("", error(feed.run(Feed.put("a/k", "v", 5))));
  }
}
