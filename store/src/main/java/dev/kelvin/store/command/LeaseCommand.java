package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.history.LeaseExpiry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command about leases that the leader itself proposes. The leader decides by its clock, so the
 * command is valid only in the term in which it was decided. In an entry of another term it does
 * nothing, because another leader may have renewed the lease.
 *
 * <p>Layout, big-endian, with sizes in bytes: term (8), then for an expiry the lease (8), or for a
 * checkpoint the ID (8) and the remaining seconds (8) of each lease. The explanation of an expiry
 * comes before the term, as the extension of its {@link Command}.
 */
public sealed interface LeaseCommand {
  long term();

  byte[] encode();

  /** Ends a lease and deletes its keys. */
  record Expire(long term, long lease, Optional<LeaseExpiry> why) implements LeaseCommand {
    /** Term and lease. */
    static final int FIXED_BYTES = 16;

    public Expire(long term, long lease) {
      this(term, lease, Optional.empty());
    }

    @Override
    public byte[] encode() {
      var explanation = why.orElse(LeaseExpiry.getDefaultInstance()).toByteArray();
      return ByteBuffer.allocate(explanation.length + FIXED_BYTES)
          .put(explanation)
          .putLong(term)
          .putLong(lease)
          .array();
    }

    /** Returns null if the payload is malformed. */
    public static Expire decode(ByteString payload) {
      int start = payload.size() - FIXED_BYTES;
      if (start < 0) {
        return null;
      }
      try {
        var why = start == 0 ? null : LeaseExpiry.parseFrom(payload.substring(0, start));
        var bytes = payload.substring(start).asReadOnlyByteBuffer();
        return new Expire(bytes.getLong(), bytes.getLong(), Optional.ofNullable(why));
      } catch (InvalidProtocolBufferException e) {
        return null;
      }
    }
  }

  /** Records the remaining time of leases for the next leader. */
  record Checkpoint(long term, List<Remaining> leases) implements LeaseCommand {
    /**
     * @param seconds remaining time; 0 for the whole time to live
     */
    public record Remaining(long lease, long seconds) {}

    @Override
    public byte[] encode() {
      var bytes = ByteBuffer.allocate(8 + 16 * leases.size()).putLong(term);
      leases.forEach(lease -> bytes.putLong(lease.lease).putLong(lease.seconds));
      return bytes.array();
    }

    /** Returns null if the payload has a wrong length. */
    public static Checkpoint decode(ByteString payload) {
      var bytes = payload.asReadOnlyByteBuffer();
      if (bytes.remaining() % 16 != 8) {
        return null;
      }
      long term = bytes.getLong();
      var leases = new ArrayList<Remaining>();
      while (bytes.hasRemaining()) {
        leases.add(new Remaining(bytes.getLong(), bytes.getLong()));
      }
      return new Checkpoint(term, leases);
    }
  }
}
