package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.Poll;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.server.FakeNode;
import dev.kelvin.testing.KeepAliveClient;
import io.grpc.Status;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** etcdserverpb.Lease on an open port. */
@QuarkusTest
class LeaseServiceTest extends ServerTestBase {
  private String address;
  private LeaseGrpc.LeaseBlockingStub leases;

  @BeforeEach
  void createStub() {
    address = "localhost:" + grpcPort();
    leases = LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static LeaseGrantRequest grant(long id, long ttl) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
  }

  private void assertHeader(ResponseHeader header) {
    assertEquals(FakeNode.CLUSTER, header.getClusterId());
    assertEquals(FakeNode.MEMBER, header.getMemberId());
    assertEquals(FakeNode.TERM, header.getRaftTerm());
    assertEquals(fake.store.revision(), header.getRevision());
  }

  @Test
  void theLogGetsALeaseWithAnIdAndATimeWithinTheLimits() throws Exception {
    var any = leases.leaseGrant(grant(0, -5));
    assertTrue(any.getID() > 0);
    // Of an election timeout of one second.
    assertEquals(2, any.getTTL());
    assertHeader(any.getHeader());
    assertEquals(grant(any.getID(), 2), LeaseGrantRequest.parseFrom(fake.replica.lastPayload));
    assertEquals(9_000_000_000L, leases.leaseGrant(grant(-3, 9_000_000_000L)).getTTL());
    assertEquals(grant(-3, 9_000_000_000L), LeaseGrantRequest.parseFrom(fake.replica.lastPayload));
    assertRefused(
        Status.Code.OUT_OF_RANGE,
        "etcdserver: too large lease TTL",
        () -> leases.leaseGrant(grant(0, 9_000_000_001L)));
  }

  @Test
  void leasesAreShownListedAndRevoked() {
    long id = leases.leaseGrant(grant(0, 60)).getID();
    for (boolean keys : new boolean[] {false, true}) {
      var shown =
          leases.leaseTimeToLive(
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build());
      assertHeader(shown.getHeader());
      assertEquals(id, shown.getID());
      assertEquals(60, shown.getTTL());
      assertEquals(60, shown.getGrantedTTL());
    }
    var list = leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    assertHeader(list.getHeader());
    assertTrue(list.getLeasesList().stream().anyMatch(lease -> lease.getID() == id));
    var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
    assertHeader(leases.leaseRevoke(revoke).getHeader());
    assertRefused(
        Status.Code.NOT_FOUND,
        "etcdserver: requested lease not found",
        () -> leases.leaseRevoke(revoke));
    var gone = leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build());
    assertHeader(gone.getHeader());
    assertEquals(id, gone.getID());
    assertEquals(-1, gone.getTTL());
    assertEquals(0, gone.getGrantedTTL());
  }

  @Test
  void renewalsAreAnsweredInOrderAndToTheLast() throws Exception {
    long id = leases.leaseGrant(grant(0, 60)).getID();
    try (var client = new KeepAliveClient(address, false)) {
      int renewals = 5000;
      for (int i = 0; i < renewals; i++) {
        client.renew(i % 2 == 0 ? id : 404);
      }
      client.done();
      for (int i = 0; i < renewals; i++) {
        var answer = client.answers.poll(10, TimeUnit.SECONDS);
        assertHeader(answer.getHeader());
        assertEquals(i % 2 == 0 ? id : 404, answer.getID());
        assertEquals(i % 2 == 0 ? 60 : 0, answer.getTTL());
      }
      awaitEnd(client);
      assertEquals(Status.Code.OK, client.end.getCode());
    }
  }

  @Test
  void onlyARenewalAfterAPauseMayWaitForOthers() throws Exception {
    try (var client = new KeepAliveClient(address, false)) {
      assertTrue(anyUrgent(client, 20), "a client that waits for each answer");
      Thread.sleep(300);
      assertFalse(anyUrgent(client, 1));
    }
  }

  /** Renews until a renewal is urgent. A busy machine can make a pause between any two. */
  private boolean anyUrgent(KeepAliveClient client, int renewals) throws Exception {
    for (int i = 0; i < renewals; i++) {
      client.renew(404);
      assertEquals(404, client.answers.poll(10, TimeUnit.SECONDS).getID());
      if (fake.replica.lastLeaseQueryUrgent) {
        return true;
      }
    }
    return false;
  }

  private static void awaitEnd(KeepAliveClient client) {
    Poll.until(() -> "the end of the stream", Duration.ofSeconds(20), () -> client.end != null);
  }

  @Test
  void aStreamThatNeedsALeaderEndsWithoutOneAndOthersStay() throws Exception {
    try (var needing = new KeepAliveClient(address, true);
        var patient = new KeepAliveClient(address, false)) {
      for (var client : List.of(needing, patient)) {
        client.renew(404);
        assertEquals(0, client.answers.poll(10, TimeUnit.SECONDS).getTTL());
      }
      fake.replica.leader = 0;
      awaitEnd(needing);
      assertEquals(Status.Code.UNAVAILABLE, needing.end.getCode());
      assertEquals("etcdserver: no leader", needing.end.getDescription());
      assertNull(patient.end);
      // What cannot be renewed ends the stream with the reason, as in etcd.
      patient.renew(404);
      awaitEnd(patient);
      assertEquals("etcdserver: no leader", patient.end.getDescription());
    }
  }

  @Test
  void aLearnerRefusesAllOfIt() {
    fake.state = NodeState.LEARNER;
    var text = "etcdserver: rpc not supported for learner";
    var code = Status.Code.FAILED_PRECONDITION;
    assertRefused(code, text, () -> leases.leaseGrant(grant(0, 60)));
    assertRefused(code, text, () -> leases.leaseRevoke(LeaseRevokeRequest.getDefaultInstance()));
    assertRefused(
        code, text, () -> leases.leaseTimeToLive(LeaseTimeToLiveRequest.getDefaultInstance()));
    assertRefused(code, text, () -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
    try (var client = new KeepAliveClient(address, false)) {
      awaitEnd(client);
      assertEquals(code, client.end.getCode());
      assertEquals(text, client.end.getDescription());
    }
  }
}
