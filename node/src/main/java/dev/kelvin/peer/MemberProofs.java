package dev.kelvin.peer;

import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Hello;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells members from strangers without TLS. A member proves that it knows the cluster's secret. If
 * it lacks that, it returns the ticket that was sent to its address. Thread-safe.
 */
@NullMarked
public final class MemberProofs {
  private static final String REFUSAL = "this cluster is closed: prove to be a member, challenge ";

  /** Strangers can send tickets, too. */
  private static final int MAX_TICKETS = 256;

  private static final int TICKET_BYTES = 32;

  private final Supplier<ByteString> secret;
  private final BooleanSupplier demanded;
  private final byte[] ticketKey = new byte[TICKET_BYTES];

  /** A proof that has reached a stranger at a member's old address is void after its restart. */
  private final String challenge = UUID.randomUUID().toString();

  private final Map<Long, String> challenges = new ConcurrentHashMap<>();
  private final Map<Long, ByteString> tickets =
      CacheBuilder.newBuilder().maximumSize(MAX_TICKETS).<Long, ByteString>build().asMap();

  /**
   * @param secret returns the cluster's secret; empty while this node is no member
   * @param demanded whether this node admits only those who show that they are members
   */
  public MemberProofs(Supplier<ByteString> secret, BooleanSupplier demanded) {
    this.secret = secret;
    this.demanded = demanded;
    new SecureRandom().nextBytes(ticketKey);
  }

  /** Adds what this member can show. */
  Hello sign(Hello hello) {
    return hello.toBuilder()
        .setProof(proof(challenges.getOrDefault(hello.getTo(), ""), hello.getFrom()))
        .setTicket(ticket(hello.getTo()))
        .setReturnedTicket(tickets.getOrDefault(hello.getTo(), ByteString.EMPTY))
        .build();
  }

  /** Returns the refusal of a sender that may be a stranger. */
  Optional<Status> refuse(Hello hello) {
    if (hello.getTicket().size() == TICKET_BYTES) {
      tickets.put(hello.getFrom(), hello.getTicket());
    }
    boolean admitted =
        !demanded.getAsBoolean()
            || matches(proof(challenge, hello.getFrom()), hello.getProof())
            || matches(ticket(hello.getFrom()), hello.getReturnedTicket());
    return admitted
        ? Optional.empty()
        : Optional.of(Status.UNAVAILABLE.withDescription(REFUSAL + challenge));
  }

  /** Notes the challenge in a member's refusal. Returns whether there is a new one. */
  boolean learn(long member, Status refusal) {
    var text = String.valueOf(refusal.getDescription());
    if (!text.startsWith(REFUSAL)) {
      return false;
    }
    var next = text.substring(REFUSAL.length());
    return !next.equals(challenges.put(member, next));
  }

  private ByteString proof(String asked, long member) {
    var key = secret.get();
    return key.isEmpty() ? key : hmac(key.toByteArray(), "hello " + member + " " + asked);
  }

  private ByteString ticket(long member) {
    return hmac(ticketKey, Long.toString(member));
  }

  static ByteString hmac(byte[] key, String text) {
    return ByteString.copyFrom(
        Hashing.hmacSha256(key).hashString(text, StandardCharsets.UTF_8).asBytes());
  }

  private static boolean matches(ByteString expected, ByteString shown) {
    return !expected.isEmpty()
        && MessageDigest.isEqual(expected.toByteArray(), shown.toByteArray());
  }
}
