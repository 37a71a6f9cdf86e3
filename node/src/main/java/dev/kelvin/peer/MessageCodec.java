package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.PeerMessage.ExposureRequest;
import dev.kelvin.peer.PeerMessage.ExposureResponse;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.PeerMessage.LeaseRequest;
import dev.kelvin.peer.PeerMessage.LeaseResponse;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.proto.amnesia.SessionReport;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.Message;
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
import java.util.Collection;
import java.util.List;

/**
 * Encodes and decodes peer messages. A frame is a format version (1 byte) and any number of
 * messages. A message is its type (1), sender (8), receiver (8) and the fields of its record in
 * order. Numbers are big-endian. A list or byte string begins with its length (4 bytes).
 * docs/internals/peer-protocol.md describes each message.
 */
public final class MessageCodec {
  /** The formats that this build reads and writes. Two nodes use the newest one that both know. */
  public static final int MIN_VERSION = 5;

  public static final int MAX_VERSION = 6;

  /** 0.6.0 offers snapshots in this format, which has the same message for that. */
  private static final int SNAPSHOT_VERSION = 3;

  /** The first format that has {@link PeerMessage.Session}, and stamps after messages of Raft. */
  private static final int SESSION_VERSION = 6;

  private static final int VOTE_REQUEST = 1;
  private static final int VOTE_RESPONSE = 2;
  private static final int APPEND_REQUEST = 3;
  private static final int APPEND_RESPONSE = 4;
  private static final int HEARTBEAT = 5;
  private static final int HEARTBEAT_RESPONSE = 6;
  private static final int INSTALL_SNAPSHOT = 7;
  private static final int READ_INDEX_REQUEST = 8;
  private static final int READ_INDEX_RESPONSE = 9;
  private static final int TIMEOUT_NOW = 10;
  private static final int SYNCED = 11;
  private static final int FORWARD = 16;
  private static final int FORWARD_REFUSED = 17;
  private static final int EXPOSURE_REQUEST = 18;
  private static final int EXPOSURE_RESPONSE = 19;
  private static final int LEASE_REQUEST = 20;
  private static final int LEASE_RESPONSE = 21;
  private static final int REPORT = 22;
  private static final int SESSION = 23;

  /** An upper bound for the bytes of a message without its lists. */
  private static final int SMALL = 72;

  private static final int APPEND_HEADER = 1 + 7 * 8 + 4;
  private static final int FORWARD_HEADER = 1 + 3 * 8 + 1 + 4;

  /** The bytes of an entry in a message without its data. */
  private static final int ENTRY_HEADER = 8 + 1 + 4;

  private MessageCodec() {}

  /**
   * Returns an upper bound for the bytes that the message takes in a frame. The result is exact for
   * messages that carry entries or commands.
   */
  public static int size(PeerMessage message) {
    return switch (message) {
      case Consensus(AppendRequest append, _) -> {
        int size = APPEND_HEADER;
        for (var entry : append.entries()) {
          size += ENTRY_HEADER + entry.data().length;
        }
        yield size;
      }
      case Consensus(InstallSnapshot install, _) -> {
        var members = install.snapshot().membership();
        yield SMALL + 8 * (members.voters().size() + members.learners().size());
      }
      case Consensus _, ExposureRequest _, ExposureResponse _ -> SMALL;
      case Forward forward -> {
        int size = FORWARD_HEADER + 12 * forward.requests().length;
        for (var command : forward.commands()) {
          size += command.length;
        }
        yield size;
      }
      case ForwardRefused refused -> SMALL + 8 * refused.requests().length;
      case LeaseRequest request -> SMALL + 9 * request.leases().length;
      case PeerMessage.Report report -> SMALL + report.report().size();
      case PeerMessage.Session session -> SMALL + session.report().getSerializedSize();
      case LeaseResponse response -> SMALL + 16 * response.seconds().length;
    };
  }

  /**
   * @param version a format that both nodes know. Messages that it does not have are left out.
   */
  public static ByteString encode(int version, List<PeerMessage> messages) {
    if (version < MIN_VERSION || version > MAX_VERSION) {
      throw new IllegalArgumentException("peer message format " + version);
    }
    int size = 1;
    for (var message : messages) {
      size += size(message);
    }
    var out = new ByteWriter(size);
    out.u8(version);
    for (var message : messages) {
      if (version >= SESSION_VERSION || !(message instanceof PeerMessage.Session)) {
        encode(message, out);
      }
      if (version >= SESSION_VERSION && message instanceof Consensus(_, long stamp)) {
        out.i64(stamp);
      }
    }
    return out.toByteString();
  }

  /**
   * @throws MalformedMessageException if the bytes are not a valid frame in a known format
   */
  public static List<PeerMessage> decode(ByteString frame) {
    var in = new ByteReader(frame);
    int version = in.u8();
    if (version < SNAPSHOT_VERSION || version > MAX_VERSION) {
      throw new MalformedMessageException(
          "peer message format " + version + ", this build reads up to " + MAX_VERSION);
    }
    var messages = new ArrayList<PeerMessage>();
    while (!in.atEnd()) {
      messages.add(decode(in, version));
    }
    return messages;
  }

  private static void encode(PeerMessage message, ByteWriter out) {
    switch (message) {
      case Consensus(var consensus, _) -> encode(consensus, out);
      case Forward m -> {
        head(out, FORWARD, m.from(), m.to()).i64(m.term()).bool(m.membership());
        longs(m.requests(), out);
        for (var command : m.commands()) {
          out.bytes(command);
        }
      }
      case ForwardRefused m -> {
        head(out, FORWARD_REFUSED, m.from(), m.to()).i64(m.term()).u8(m.reason().code());
        longs(m.requests(), out);
      }
      case ExposureRequest m ->
          head(out, EXPOSURE_REQUEST, m.from(), m.to()).i64(m.context()).i32(m.removals());
      case ExposureResponse m ->
          head(out, EXPOSURE_RESPONSE, m.from(), m.to()).i64(m.context()).i64(m.index());
      case LeaseRequest m -> {
        longs(m.leases(), head(out, LEASE_REQUEST, m.from(), m.to()).i64(m.context()));
        out.bytes(m.renewals().toByteArray());
      }
      case PeerMessage.Report m ->
          head(out, REPORT, m.from(), m.to()).bytes(m.report().toByteArray());
      case PeerMessage.Session m ->
          head(out, SESSION, m.from(), m.to()).bytes(m.report().toByteArray());
      case LeaseResponse m -> {
        longs(m.seconds(), head(out, LEASE_RESPONSE, m.from(), m.to()).i64(m.context()));
        longs(m.grantedSeconds(), out);
      }
    }
  }

  private static void encode(Message message, ByteWriter out) {
    switch (message) {
      case VoteRequest m ->
          head(out, VOTE_REQUEST, m)
              .i64(m.lastIndex())
              .i64(m.lastTerm())
              .bool(m.preVote())
              .bool(m.transfer())
              .i64(m.commit())
              .i64(m.commitTerm());
      case VoteResponse m -> head(out, VOTE_RESPONSE, m).bool(m.preVote()).bool(m.granted());
      case AppendRequest m -> {
        head(out, APPEND_REQUEST, m).i64(m.prevIndex()).i64(m.prevTerm()).i64(m.commit());
        out.i32(m.entries().size());
        for (var entry : m.entries()) {
          out.i64(entry.term()).u8(entry.kind().code()).bytes(entry.data());
        }
      }
      case AppendResponse m ->
          head(out, APPEND_RESPONSE, m)
              .bool(m.accepted())
              .i64(m.index())
              .i64(m.hintIndex())
              .i64(m.hintTerm());
      case Heartbeat m -> head(out, HEARTBEAT, m).i64(m.commit()).i64(m.round());
      case HeartbeatResponse m ->
          head(out, HEARTBEAT_RESPONSE, m).i64(m.round()).i64(m.persisted());
      case InstallSnapshot m -> {
        head(out, INSTALL_SNAPSHOT, m).i64(m.snapshot().index()).i64(m.snapshot().term());
        longs(m.snapshot().membership().voters(), out);
        longs(m.snapshot().membership().learners(), out);
      }
      case ReadIndexRequest m -> head(out, READ_INDEX_REQUEST, m).i64(m.context());
      case ReadIndexResponse m -> head(out, READ_INDEX_RESPONSE, m).i64(m.context()).i64(m.index());
      case TimeoutNow m -> head(out, TIMEOUT_NOW, m);
      case Synced m -> head(out, SYNCED, m).i64(m.index());
    }
  }

  private static ByteWriter head(ByteWriter out, int type, long from, long to) {
    return out.u8(type).i64(from).i64(to);
  }

  private static ByteWriter head(ByteWriter out, int type, Message message) {
    return head(out, type, message.from(), message.to()).i64(message.term());
  }

  private static void longs(long[] values, ByteWriter out) {
    out.i32(values.length);
    for (long value : values) {
      out.i64(value);
    }
  }

  private static void longs(Collection<Long> values, ByteWriter out) {
    longs(values.stream().mapToLong(Long::longValue).toArray(), out);
  }

  private static PeerMessage decode(ByteReader in, int version) {
    int type = in.u8();
    long from = in.i64();
    long to = in.i64();
    if (type == EXPOSURE_REQUEST) {
      return new ExposureRequest(from, to, in.i64(), in.i32());
    }
    if (type == EXPOSURE_RESPONSE) {
      return new ExposureResponse(from, to, in.i64(), in.i64());
    }
    if (type == LEASE_REQUEST) {
      return new LeaseRequest(from, to, in.i64(), longs(in), BitSet.valueOf(in.bytes()));
    }
    if (type == REPORT) {
      return new PeerMessage.Report(from, to, UnsafeByteOperations.unsafeWrap(in.bytes()));
    }
    if (type == SESSION) {
      return new PeerMessage.Session(from, to, sessionReport(in));
    }
    if (type == LEASE_RESPONSE) {
      return new LeaseResponse(from, to, in.i64(), longs(in), longs(in));
    }
    long term = in.i64();
    if (type == FORWARD_REFUSED) {
      return new ForwardRefused(from, to, term, Reason.of(in.u8()), longs(in));
    }
    if (type == FORWARD) {
      return forward(in, from, to, term);
    }
    var message = consensus(in, type, from, to, term);
    return new Consensus(message, version >= SESSION_VERSION ? in.i64() : Consensus.UNSTAMPED);
  }

  private static SessionReport sessionReport(ByteReader in) {
    try {
      return SessionReport.parseFrom(in.bytes());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessageException(e.getMessage());
    }
  }

  private static Forward forward(ByteReader in, long from, long to, long term) {
    boolean membership = in.bool();
    var requests = longs(in);
    var commands = new ArrayList<byte[]>(requests.length);
    for (int i = 0; i < requests.length; i++) {
      commands.add(in.bytes());
    }
    return new Forward(from, to, term, membership, requests, commands);
  }

  private static Message consensus(ByteReader in, int type, long from, long to, long term) {
    return switch (type) {
      case VOTE_REQUEST ->
          new VoteRequest(
              from, to, term, in.i64(), in.i64(), in.bool(), in.bool(), in.i64(), in.i64());
      case VOTE_RESPONSE -> new VoteResponse(from, to, term, in.bool(), in.bool());
      case APPEND_REQUEST -> append(in, from, to, term);
      case APPEND_RESPONSE ->
          new AppendResponse(from, to, term, in.bool(), in.i64(), in.i64(), in.i64());
      case HEARTBEAT -> new Heartbeat(from, to, term, in.i64(), in.i64());
      case HEARTBEAT_RESPONSE -> new HeartbeatResponse(from, to, term, in.i64(), in.i64());
      case INSTALL_SNAPSHOT ->
          new InstallSnapshot(from, to, term, new SnapshotMeta(in.i64(), in.i64(), membership(in)));
      case READ_INDEX_REQUEST -> new ReadIndexRequest(from, to, term, in.i64());
      case READ_INDEX_RESPONSE -> new ReadIndexResponse(from, to, term, in.i64(), in.i64());
      case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
      case SYNCED -> new Synced(from, to, term, in.i64());
      default -> throw new MalformedMessageException("unknown message type " + type);
    };
  }

  private static AppendRequest append(ByteReader in, long from, long to, long term) {
    long prevIndex = in.i64();
    long prevTerm = in.i64();
    long commit = in.i64();
    int count = in.count(ENTRY_HEADER);
    var entries = new ArrayList<Entry>(count);
    for (int i = 0; i < count; i++) {
      long entryTerm = in.i64();
      int kind = in.u8();
      try {
        entries.add(new Entry(prevIndex + 1 + i, entryTerm, EntryKind.of(kind), in.bytes()));
      } catch (IllegalArgumentException e) {
        throw new MalformedMessageException(e.getMessage());
      }
    }
    return new AppendRequest(from, to, term, prevIndex, prevTerm, commit, entries);
  }

  private static Membership membership(ByteReader in) {
    var voters = longs(in);
    var learners = longs(in);
    try {
      return Membership.of(box(voters), box(learners));
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException(e.getMessage());
    }
  }

  private static List<Long> box(long[] values) {
    var list = new ArrayList<Long>(values.length);
    for (long value : values) {
      list.add(value);
    }
    return list;
  }

  private static long[] longs(ByteReader in) {
    var values = new long[in.count(8)];
    for (int i = 0; i < values.length; i++) {
      values[i] = in.i64();
    }
    return values;
  }
}
