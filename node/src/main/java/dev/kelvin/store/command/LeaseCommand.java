package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A command about leases that the leader itself proposes. The leader decides by its clock, so the
 * command is valid only in the term in which it was decided. In an entry of another term it does
 * nothing, because another leader may have renewed the lease.
 *
 * <p>Layout, big-endian, with sizes in bytes: term (8), then for an expiry the lease (8), or for a
 * checkpoint the ID (8) and the remaining seconds (8) of each lease.
 */
public sealed interface LeaseCommand {
  long term();

  byte[] encode();

  /** Ends a lease and deletes its keys. */
  record Expire(long term, long lease) implements LeaseCommand {
    @Override
    public byte[] encode() {
      return ByteBuffer.allocate(16).putLong(term).putLong(lease).array();
    }

    /** Returns null if the payload has a wrong length. */
    public static Expire decode(ByteString payload) {
      var bytes = payload.asReadOnlyByteBuffer();
      return bytes.remaining() == 16 ? new Expire(bytes.getLong(), bytes.getLong()) : null;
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
