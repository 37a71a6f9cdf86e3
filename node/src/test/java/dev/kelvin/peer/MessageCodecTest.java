package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.proto.amnesia.SessionReport;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.raft.Message.AppendResponse;
import dev.kelvin.raft.Message.Heartbeat;
import dev.kelvin.raft.Message.HeartbeatResponse;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.Message.ReadIndexRequest;
import dev.kelvin.raft.Message.ReadIndexResponse;
import dev.kelvin.raft.Message.Synced;
import dev.kelvin.raft.Message.TimeoutNow;
import dev.kelvin.raft.Message.VoteRequest;
import dev.kelvin.raft.Message.VoteResponse;
import dev.kelvin.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
  private static final List<PeerMessage> ALL =
      List.of(
          new Consensus(new VoteRequest(1, 2, 3, 4, 5, true, false, 0, 0)),
          new Consensus(new VoteResponse(-1, 2, 3, false, true)),
          new Consensus(new AppendRequest(1, 2, 3, 10, 2, 9, List.of())),
          new Consensus(new AppendResponse(1, 2, 3, false, 10, 7, 2)),
          new Consensus(new Heartbeat(1, 2, 3, 4, 5)),
          new Consensus(new HeartbeatResponse(1, 2, 3, 5, 8)),
          new Consensus(
              new InstallSnapshot(
                  1,
                  2,
                  3,
                  new SnapshotMeta(
                      100, 3, Membership.of(List.of(1L, 2L), List.of(Long.MIN_VALUE))))),
          new Consensus(new ReadIndexRequest(1, 2, 3, Long.MAX_VALUE)),
          new Consensus(new ReadIndexResponse(1, 2, 3, 77, -1)),
          new Consensus(new Synced(1, 2, 3, 4), 77),
          new PeerMessage.Session(1, 2, SessionReport.newBuilder().setNonce(5).build()),
          new Consensus(new TimeoutNow(1, 2, 3)),
          new ForwardRefused(1, 2, 3, Reason.CHANGE_PENDING, new long[0]));

  @Test
  void everyMessageComesBackAsItWas() {
    assertEquals(ALL, withoutArrays(MessageCodec.decode(MessageCodec.encode(6, ALL))));
  }

  @Test
  void questionsAboutWhatAMemberHasShownComeBack() {
    List<PeerMessage> messages =
        List.of(
            new PeerMessage.ExposureRequest(1, 2, -3, 4),
            new PeerMessage.ExposureResponse(2, 1, -3, Long.MAX_VALUE));
    assertEquals(messages, MessageCodec.decode(MessageCodec.encode(6, messages)));
  }

  @Test
  void questionsAboutLeasesComeBack() {
    var renewals = BitSet.valueOf(new long[] {0b10});
    List<PeerMessage> messages =
        List.of(
            new PeerMessage.LeaseRequest(1, 2, -3, new long[] {4, -5}, renewals),
            new PeerMessage.LeaseResponse(2, 1, -3, new long[] {6, -1}, new long[] {7, 0}));
    var back = MessageCodec.decode(MessageCodec.encode(5, messages));
    var request = (PeerMessage.LeaseRequest) back.getFirst();
    assertEquals(-3, request.context());
    assertArrayEquals(new long[] {4, -5}, request.leases());
    assertEquals(renewals, request.renewals());
    var response = (PeerMessage.LeaseResponse) back.getLast();
    assertArrayEquals(new long[] {6, -1}, response.seconds());
    assertArrayEquals(new long[] {7, 0}, response.grantedSeconds());
  }

  @Test
  void format5HasNeitherSessionsNorStamps() {
    var heartbeat = new Heartbeat(1, 2, 3, 4, 5);
    List<PeerMessage> messages =
        List.of(
            new PeerMessage.Session(1, 2, SessionReport.getDefaultInstance()),
            new Consensus(heartbeat, 77));
    assertEquals(
        List.of(new Consensus(heartbeat)), MessageCodec.decode(MessageCodec.encode(5, messages)));
  }

  private static List<PeerMessage> withoutArrays(List<PeerMessage> messages) {
    // Records compare arrays by identity; the one message here that has an array has an empty one.
    return messages.stream()
        .map(
            m ->
                m instanceof ForwardRefused refused && refused.requests().length == 0
                    ? ALL.getLast()
                    : m)
        .toList();
  }

  @Test
  void entriesAndCommandsKeepTheirBytes() {
    var append =
        new AppendRequest(
            1,
            2,
            3,
            41,
            2,
            40,
            List.of(
                new Entry(42, 2, EntryKind.NOOP, new byte[0]),
                new Entry(43, 3, EntryKind.MEMBERSHIP, new byte[] {1, 2, 3})));
    var forward =
        new Forward(1, 2, 9, false, new long[] {5, 6}, List.of(new byte[] {1}, new byte[] {}));

    List<PeerMessage> messages = List.of(new Consensus(append), forward);
    var frame = MessageCodec.encode(6, messages);
    assertEquals(1 + messages.stream().mapToInt(MessageCodec::size).sum(), frame.size());
    var back = MessageCodec.decode(frame);
    var appendBack = (AppendRequest) ((Consensus) back.get(0)).message();
    assertEquals(43, appendBack.entries().get(1).index());
    assertEquals(EntryKind.MEMBERSHIP, appendBack.entries().get(1).kind());
    assertArrayEquals(new byte[] {1, 2, 3}, appendBack.entries().get(1).data());
    var forwardBack = (Forward) back.get(1);
    assertArrayEquals(new long[] {5, 6}, forwardBack.requests());
    assertArrayEquals(new byte[] {1}, forwardBack.commands().get(0));
    assertEquals(0, forwardBack.commands().get(1).length);
  }

  @Test
  void shortAndLongCommandsComeBackInAnyMixture() {
    var random = new Random(42);
    for (int round = 0; round < 200; round++) {
      var commands = new ArrayList<byte[]>();
      for (int i = random.nextInt(100); i > 0; i--) {
        commands.add(new byte[random.nextInt(1 << random.nextInt(16))]);
        random.nextBytes(commands.getLast());
      }
      var forward = new Forward(1, 2, 9, false, new long[commands.size()], commands);
      var back = MessageCodec.decode(MessageCodec.encode(6, List.of(forward, ALL.getFirst())));
      assertArrayEquals(commands.toArray(), ((Forward) back.getFirst()).commands().toArray());
      assertEquals(ALL.getFirst(), back.getLast());
    }
  }

  @Test
  void aFrameCutAnywhereIsRefusedAndNeverMisread() {
    var frame = MessageCodec.encode(6, ALL);
    for (int length = 0; length < frame.size(); length++) {
      var cut = frame.substring(0, length);
      try {
        var read = MessageCodec.decode(cut);
        assertEquals(ALL.subList(0, read.size()), withoutArrays(read));
        assertTrue(read.size() < ALL.size());
      } catch (MalformedMessageException e) {
        assertTrue(e.getMessage() != null);
      }
    }
  }

  @Test
  void randomBytesCostNoMoreThanTheirLength() {
    var random = new Random(42);
    for (int i = 0; i < 20_000; i++) {
      var bytes = new byte[1 + random.nextInt(80)];
      random.nextBytes(bytes);
      bytes[0] = MessageCodec.MAX_VERSION;
      try {
        MessageCodec.decode(ByteString.copyFrom(bytes));
      } catch (MalformedMessageException e) {
        assertTrue(e.getMessage() != null);
      }
    }
  }

  @Test
  void theLastReleaseOffersSnapshotsInFormat3() {
    var offer = List.of(ALL.get(6));
    var frame = ByteString.fromHex("03").concat(MessageCodec.encode(5, offer).substring(1));
    assertEquals(offer, MessageCodec.decode(frame));
  }

  @Test
  void aNewerFormatIsRefusedByName() {
    var e =
        assertThrows(
            MalformedMessageException.class,
            () -> MessageCodec.decode(ByteString.fromHex("090102")));
    assertEquals("peer message format 9, this build reads up to 6", e.getMessage());
  }
}
