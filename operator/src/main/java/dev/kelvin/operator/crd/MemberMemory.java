package dev.kelvin.operator.crd;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What an observation has found out about the memory of a cluster's members. It is not stored.
 *
 * @param present what they have, or have had last
 */
@NullMarked
public record MemberMemory(Optional<Size> present, Optional<Shortage> shortage) {
  public static final MemberMemory UNKNOWN = new MemberMemory(Optional.empty(), Optional.empty());

  /** The request and the limit of a member's container. */
  public record Size(long requestBytes, long limitBytes) {
    public static final long UNLIMITED = Long.MAX_VALUE;
  }

  /**
   * A member's data do not fit into its memory.
   *
   * @param sign what shows that, in words
   * @param limitBytes the limit that it needs
   */
  public record Shortage(String sign, long limitBytes) {}
}
