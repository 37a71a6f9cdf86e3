package dev.kelvin.store;

import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.grant;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.revoke;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.authpb.Permission.Type;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.NewCluster;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.snapshot.SnapshotFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles in the store, and what it refuses to them. */
class UsersTest {
  private static final long LEASE = 7;
  private static final List<AuthCommand> ROOT_AND_ANN =
      List.of(
          Users.add("root", "hash"),
          Users.grant("root", "root"),
          Users.add("ann", "hash"),
          Users.addRole("letters"),
          Users.permit("letters", Type.READWRITE, "a", "b"),
          Users.grant("ann", "letters"),
          Users.ENABLE);

  private final SimStoreDirectory directory = new SimStoreDirectory();
  private final Store store = Store.open(directory, StoreConfig.simulated());
  private final Feed feed = new Feed(store);

  @AfterEach
  void close() {
    store.close();
  }

  private static Outcome failed(ApiError error) {
    return new Outcome.Failed(error);
  }

  private static void enable(Feed feed) {
    ROOT_AND_ANN.forEach(
        change -> assertInstanceOf(Outcome.AuthDone.class, feed.run(change), change::toString));
  }

  private Outcome run(String user, MessageLite request) {
    feed.client = user.isEmpty() ? Principal.NOBODY : new Principal(user, store.auth().revision());
    try {
      return feed.run(request);
    } finally {
      feed.client = Principal.NOBODY;
    }
  }

  @Test
  void everyKindOfWriteIsChecked() {
    enable(feed);
    assertEquals(new Outcome.PutDone(2), run("ann", put("a", "1")));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", put("b", "1")));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", delete("a", "c")));
    var txn =
        TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put("b", "1")));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", txn.build()));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", Users.DISABLE));
    assertEquals(failed(ApiError.USER_EMPTY), run("", put("a", "1")));
    assertEquals(failed(ApiError.USER_EMPTY), run("", Users.DISABLE));
    assertEquals(2, store.revision());
    assertEquals(new Outcome.PutDone(3), run("root", put("b", "1")));
  }

  @Test
  void aChangeOfRightsCountsForTheNextEntry() {
    enable(feed);
    long revision = store.auth().revision();
    feed.client = new Principal("root", revision);
    feed.add(Users.forbid("letters", "a", "b"));
    feed.client = new Principal("ann", revision);
    long old = feed.add(put("a", "1"));
    feed.client = new Principal("ann", revision + 1);
    long denied = feed.add(put("a", "1"));
    feed.apply();
    assertEquals(failed(ApiError.OLD_AUTH_REVISION), feed.outcomes.get(old));
    assertEquals(failed(ApiError.PERMISSION_DENIED), feed.outcomes.get(denied));
  }

  @Test
  void aLeaseWithAForbiddenKeyIsNotForTheUser() {
    enable(feed);
    run("", grant(LEASE, 60));
    run("ann", put("a1", "1", LEASE));
    long revision = store.auth().revision();
    feed.client = new Principal("ann", revision);
    long allowed = feed.add(put("a2", "1", LEASE));
    feed.client = new Principal("root", revision);
    feed.add(put("b", "1", LEASE));
    feed.client = new Principal("ann", revision);
    long denied = feed.add(put("a3", "1", LEASE));
    feed.apply();
    assertInstanceOf(Outcome.PutDone.class, feed.outcomes.get(allowed));
    assertEquals(failed(ApiError.PERMISSION_DENIED), feed.outcomes.get(denied));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", revoke(LEASE)));

    run("root", delete("b", ""));
    assertInstanceOf(Outcome.Done.class, run("ann", revoke(LEASE)));
  }

  @Test
  void aPutWithATimeToLiveIsChecked() {
    enable(feed);
    feed.client = new Principal("ann", store.auth().revision());
    long allowed = timedPut("a", LEASE);
    long denied = timedPut("b", LEASE + 1);
    feed.apply();
    assertEquals(new Outcome.PutDone(2), feed.outcomes.get(allowed));
    assertEquals(failed(ApiError.PERMISSION_DENIED), feed.outcomes.get(denied));
  }

  private long timedPut(String key, long lease) {
    return feed.add(CommandKind.TIMED_PUT, new PutWithTtl(5, put(key, "1", lease)).encode());
  }

  /** They change more keys than one write of this store holds. */
  @Test
  void largeDeletionsAreChecked() {
    enable(feed);
    run("", grant(LEASE, 60));
    feed.client = new Principal("root", store.auth().revision());
    for (int i = 0; i < 200; i++) {
      feed.add(put("a%03d".formatted(i), "1", LEASE));
    }
    feed.add(put("b", "1", LEASE));
    feed.apply();
    long revision = store.revision();
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", revoke(LEASE)));
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", delete("a", "c")));
    assertEquals(revision, store.revision());

    assertInstanceOf(Outcome.Done.class, run("ann", delete("a", "b")));
    assertEquals(List.of(Feed.bytes("b")), store.leaseKeys(LEASE).keys());
    assertEquals(failed(ApiError.PERMISSION_DENIED), run("ann", revoke(LEASE)));
  }

  @Test
  void whatANodeDoesItselfIsNotChecked() {
    enable(feed);
    run("", grant(LEASE, 60));
    run("root", put("b", "1", LEASE));
    assertEquals(
        new Outcome.LeaseCommandDone(), feed.run(new LeaseCommand.Expire(Feed.TERM, LEASE)));
    assertInstanceOf(Outcome.Done.class, run("", Feed.compaction(2)));
  }

  @Test
  void aMemberThatDoesNotKnowUsersCannotJoinAnyMore() {
    var old = new Member(3, "old", List.of("http://old:1"), List.of(), true, 3, 1);
    var later = new Member(4, "new", List.of("http://new:1"), List.of(), true, 4, 2);
    feed.run(Users.addRole("r"));
    assertEquals(failed(ApiError.MEMBER_TOO_OLD), feed.run(new MemberChange.Add(old)));
    assertInstanceOf(Outcome.MemberDone.class, feed.run(new MemberChange.Add(later)));
    assertEquals(
        failed(ApiError.MEMBER_TOO_OLD),
        feed.run(new MemberChange.Claim(4, 4, "new", later.peerUrls(), List.of(), 1)));
  }

  @Test
  void usersOutliveAPowerLossAndComeWithASnapshot() {
    enable(feed);
    run("root", put("b", "1"));
    store.flush();
    try (var copy = Store.open(new SimStoreDirectory(), StoreConfig.simulated())) {
      copy.install(store.checkpoint());
      assertUsersAre(copy);
    }
    store.close();
    try (var again = Store.open(directory, StoreConfig.simulated())) {
      assertUsersAre(again);
    }
  }

  private static void assertUsersAre(Store store) {
    assertTrue(store.auth().enabled());
    assertEquals(7, store.auth().revision());
    var feed = new Feed(store);
    assertEquals(failed(ApiError.USER_EMPTY), feed.run(put("a", "1")));
  }

  /** An earlier release reads only stores and snapshot files of formats 1 and 2. */
  @Test
  void anEarlierReleaseOpensTheStoreOnlyIfItNeverHadUsers(@TempDir Path dir) throws Exception {
    var config = StoreConfig.sized(4 << 20, 4 << 20);
    var file = dir.resolve("s.db");
    try (var old = Store.open(FileStoreDirectory.open(dir.resolve("old")), config)) {
      var written = new Feed(old);
      written.run(put("a", "1"));
      assertEquals(1, format(old, file));
      enable(written);
      assertEquals(3, format(old, file));
    }
    var restored = FileStoreDirectory.open(dir.resolve("new"));
    var first = new Member(1, "new", List.of("http://new:1"), List.of(), false, 1, 2);
    new Restoration(file, 0, false)
        .restore(restored, config, new NewCluster(new MemberChange.Found(9, first)));
    try (var next = Store.open(restored, config)) {
      assertUsersAre(next);
      assertEquals(31, format(next, file));
    }
  }

  private static int format(Store store, Path file) throws Exception {
    try (var export = store.export(SnapshotExport.Format.NATIVE, 0, "1.2.3");
        var out = Files.newOutputStream(file)) {
      for (var bytes = export.next(4096); bytes != null; bytes = export.next(4096)) {
        out.write(bytes);
      }
      out.write(export.digest());
    }
    return SnapshotFile.check(file).header().storeFormat();
  }

  @Test
  void findsForbiddenKeysOfALeaseAmongTheOthers() {
    var random = new Random(11);
    feed.run(grant(LEASE, 60));
    int within = 0;
    for (int i = 0; i < 300; i++) {
      for (int n = 0; n < 3; n++) {
        feed.run(put(key(random), "1", random.nextInt(4) == 0 ? LEASE : 0));
      }
      var auth = Users.after(AuthState.NONE, Users.addRole("r"));
      for (int n = random.nextInt(8); n > 0; n--) {
        var end = random.nextBoolean() ? "" : "z";
        auth = Users.after(auth, Users.permit("r", Type.READ, key(random), end));
      }
      auth =
          Users.after(
              auth,
              Users.add("root", ""),
              Users.grant("root", "root"),
              Users.add("u", ""),
              Users.grant("u", "r"),
              Users.ENABLE);
      var readable = auth.readable(Users.client(auth, "u"));
      boolean expected = store.leaseKeys(LEASE).keys().stream().allMatch(readable::contains);
      assertEquals(expected ? 1 : 0, store.leasesWithin(List.of(LEASE), readable));
      within += expected ? 1 : 0;
    }
    assertTrue(within > 10 && within < 290, "both happened: " + within);
    assertFalse(store.auth().used());
  }

  private static String key(Random random) {
    return "k" + random.nextInt(12);
  }
}
