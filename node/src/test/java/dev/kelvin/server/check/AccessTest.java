package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import dev.kelvin.login.JwtSettings;
import dev.kelvin.login.LoginSettings;
import dev.kelvin.login.Received;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RecordedExchange;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node takes from its clients while authentication is on. */
class AccessTest {
  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 4);
  private final RequestHandler requests = Handlers.of(node, new Limits(1000, 8), pool);
  private final LeaseRequests leases = new LeaseRequests(node, requests, Duration.ofSeconds(1));
  private final AuthState auth = Users.rootAndAnn();

  AccessTest() {
    node.store.auth = auth;
  }

  @AfterEach
  void close() {
    pool.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static RecordedExchange as(String user) {
    var exchange = new RecordedExchange(false);
    exchange.caller = Caller.named(user);
    return exchange;
  }

  private RecordedExchange put(String user, String key) {
    var exchange = as(user);
    var request = PutRequest.newBuilder().setKey(bytes(key)).build();
    requests.writes().put(request, request.toByteArray(), exchange);
    return exchange;
  }

  private RecordedExchange get(String user, String key) {
    var exchange = as(user);
    requests.reads().range(RangeRequest.newBuilder().setKey(bytes(key)).build(), exchange);
    return exchange;
  }

  @Test
  void theLogGetsTheClientAndNothingThatIsRefused() {
    assertEquals(new Outcome.PutDone(2), put("ann", "a").answer());
    assertEquals(new Principal("ann", auth.revision()), node.replica.lastClient);
    assertEquals(ApiError.PERMISSION_DENIED, put("ann", "b").answer());
    assertEquals(ApiError.USER_EMPTY, put("", "a").answer());
    assertEquals(1, node.replica.proposals.get());
  }

  @Test
  void whileItIsOffNobodyIsAsked() {
    node.store.auth = Users.after(auth, Users.DISABLE);
    assertEquals(new Outcome.PutDone(2), put("", "x").answer());
    assertEquals(Principal.NOBODY, node.replica.lastClient);
    assertEquals(0, node.replica.barriers);
  }

  @Test
  void aNodeThatLagsCatchesUpBeforeItRefuses() {
    node.store.auth = Users.after(auth, Users.delete("ann"));
    node.replica.holdBack = true;
    var exchange = put("ann", "a");
    exchange.runDue();
    assertTrue(exchange.answers().isEmpty());
    node.store.auth = auth;
    node.replica.holdBack = false;
    node.replica.release();
    assertEquals(new Outcome.PutDone(2), exchange.answer());
  }

  @Test
  void aNodeThatLagsCatchesUpBeforeItCompacts() {
    node.store.auth = Users.after(auth, Users.DISABLE);
    node.replica.holdBack = true;
    var exchange = as("");
    var request = CompactionRequest.newBuilder().setRevision(1).build();
    requests.writes().compact(request, exchange);
    node.store.auth = auth;
    node.replica.release();
    assertEquals(ApiError.USER_EMPTY, exchange.answer());
    assertEquals(0, node.replica.proposals.get());
  }

  @Test
  void aNodeThatKnowsOfNoUserCatchesUpBeforeItCompactsOrRaisesAnAlarm() {
    node.store.auth = AuthState.NONE;
    node.replica.holdBack = true;
    var compaction = as("");
    requests.writes().compact(CompactionRequest.getDefaultInstance(), compaction);
    var alarm = as("");
    var request = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).build();
    requests.writes().alarm(request, request.toByteArray(), alarm);
    node.store.auth = auth;
    node.replica.release();
    assertEquals(ApiError.USER_EMPTY, compaction.answer());
    assertEquals(ApiError.USER_EMPTY, alarm.answer());
  }

  @Test
  void aChangeOfUsersRefusesNoWriteOfAnother() {
    node.replica.outcome = new Outcome.Failed(ApiError.OLD_AUTH_REVISION);
    node.replica.holdBack = true;
    var exchange = put("ann", "a");
    node.store.auth = Users.after(auth, Users.addRole("r"));
    node.replica.release();
    exchange.runDue();
    assertEquals(new Principal("ann", auth.revision() + 1), node.replica.lastClient);

    node.replica.outcome = null;
    node.replica.release();
    assertEquals(new Outcome.PutDone(2), exchange.answer());
  }

  @Test
  void aNodeThatLearnsOfAuthenticationFromAWriteRepeatsItForItsUser() {
    node.store.auth = AuthState.NONE;
    node.replica.outcome = new Outcome.Failed(ApiError.USER_EMPTY);
    node.replica.holdBack = true;
    var user = put("ann", "a");
    var nobody = put("", "a");
    node.store.auth = auth;
    node.replica.release();
    user.runDue();
    assertEquals(ApiError.USER_EMPTY, nobody.answer());
    assertEquals(Users.client(auth, "ann"), node.replica.lastClient);

    node.replica.outcome = null;
    node.replica.release();
    assertEquals(new Outcome.PutDone(2), user.answer());
  }

  @Test
  void aReadEndsWithTheRightToRead() {
    assertInstanceOf(Outcome.Done.class, get("ann", "b").answer());
    assertEquals(ApiError.PERMISSION_DENIED, get("ann", "c").answer());

    node.store.cold = true;
    node.store.reading = () -> node.store.auth = Users.after(auth, Users.revoke("ann", "letters"));
    assertEquals(ApiError.PERMISSION_DENIED, get("ann", "b").answer());
  }

  @Test
  void aTransactionThatOnlyScansIsCheckedLikeARange() {
    assertInstanceOf(Outcome.Done.class, scan("ann", "b", "b0").answer());
    assertEquals(1, node.replica.barriers);
    assertEquals(ApiError.PERMISSION_DENIED, scan("ann", "b", "z").answer());
    assertEquals(0, node.replica.proposals.get());

    node.store.reading = () -> node.store.auth = Users.after(auth, Users.revoke("ann", "letters"));
    assertEquals(ApiError.PERMISSION_DENIED, scan("ann", "b", "b0").answer());
  }

  private RecordedExchange scan(String user, String key, String end) {
    var range = RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    var request = TxnRequest.newBuilder();
    request.addSuccessBuilder().setRequestRange(range.setCountOnly(true));
    var exchange = as(user);
    requests.writes().txn(request.build(), request.build().toByteArray(), exchange);
    return exchange;
  }

  @Test
  void aStreamEndsWithThePasswordOfItsUser() throws Exception {
    var token = new Received<String>();
    Handlers.AUTHENTICATOR.token(
        () -> auth, new Caller.LoggedIn("ann", bytes("hash of ann"), auth.revision()), token);
    var access = requests.access();
    var client = access.ofStream(new Caller.Token((String) token.await()));
    var range = RangeRequest.newBuilder().setKey(bytes("a")).build();
    node.store.auth = Users.after(auth, Users.addRole("numbers"));
    assertNull(access.refusal(range, client));
    node.store.auth = Users.after(auth, Users.changePassword("ann", "another hash"));
    assertEquals(ApiError.INVALID_AUTH_TOKEN, access.refusal(range, client));
  }

  @Test
  void aStreamOutlivesANewPasswordThatItsTokenIsFor(@TempDir Path dir) throws Exception {
    var secret = Files.writeString(dir.resolve("secret"), "s".repeat(32));
    var ttl = Duration.ofMinutes(5);
    var jwt = new JwtSettings("HS256", null, secret, ttl);
    try (var authenticator =
        new Authenticator(
            new LoginSettings(jwt, ttl, 4), () -> ByteString.EMPTY, System::currentTimeMillis)) {
      var latest = Users.after(auth, Users.changePassword("ann", "new hash"));
      var token = new Received<String>();
      authenticator.token(
          () -> latest, new Caller.LoggedIn("ann", bytes("new hash"), latest.revision()), token);
      var access = new Access(node, authenticator);
      var client = access.ofStream(new Caller.Token((String) token.await()));
      node.store.auth = latest;
      assertNull(access.refusal(RangeRequest.newBuilder().setKey(bytes("a")).build(), client));
    }
  }

  @Test
  void theKeysOfALeaseAreForWhoeverMayReadThem() {
    node.store.grantLease(1, 60, List.of(bytes("a"), bytes("b")));
    var request = LeaseTimeToLiveRequest.newBuilder().setID(1).setKeys(true).build();
    var shown = as("ann");
    leases.timeToLive(request, shown);
    assertInstanceOf(Outcome.Done.class, shown.answer());
    var listed = as("ann");
    leases.leases(LeaseLeasesRequest.getDefaultInstance(), listed);
    var list = (LeaseLeasesResponse) ((Outcome.Done) listed.answer()).response();
    assertEquals(1, list.getLeasesCount());

    node.store.grantLease(2, 60, List.of(bytes("a"), bytes("c")));
    for (var user : List.of("ann", "")) {
      var refusal = user.isEmpty() ? ApiError.USER_EMPTY : ApiError.PERMISSION_DENIED;
      var keys = as(user);
      leases.timeToLive(request.toBuilder().setID(2).build(), keys);
      assertEquals(refusal, keys.answer());
      var all = as(user);
      leases.leases(LeaseLeasesRequest.getDefaultInstance(), all);
      assertEquals(refusal, all.answer());
    }
  }

  @Test
  void aFullQueueOfReadsKeepsNoLeaseFromBeingRenewed() {
    node.store.grantLease(1, 60, List.of(bytes("a")));
    var gate = new Semaphore(0);
    int reads = 0;
    while (pool.offer(Effort.BRIEF, gate::acquireUninterruptibly)) {
      reads++;
    }
    var exchange = as("ann");
    var renewed = new Outcome.LeaseCommandDone();
    leases.checkRenewals(List.of(1L), exchange, _ -> exchange.done(renewed));
    gate.release(reads);
    assertEquals(renewed, exchange.answer());
  }
}
