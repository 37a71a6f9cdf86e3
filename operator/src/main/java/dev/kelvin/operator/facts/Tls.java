package dev.kelvin.operator.facts;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The TLS of a cluster.
 *
 * @param wanted what the spec asks for
 * @param template what the pod template has; {@code OFF} if there is no StatefulSet
 * @param pods what the pods have
 * @param own whether the operator itself is the CA
 * @param trouble why the source cannot be used; empty if it can, or if the operator can make it
 * @param source what new certificates are made from; empty if it cannot be used
 * @param issued the certificates that nodes and applications get; empty if there are none
 * @param inUse whether all nodes with TLS that answer use the issued certificates
 * @param sharedIssuer whether every namespace can get certificates of the cluster's CA
 */
public record Tls(
    Mode wanted,
    Mode template,
    Set<Mode> pods,
    boolean own,
    String trouble,
    Optional<Certificates> source,
    Optional<Certificates> issued,
    boolean inUse,
    boolean sharedIssuer) {
  private static final Duration MONTH = Duration.ofDays(30);

  /** No TLS, and nothing that remains of it. */
  public static final Tls NONE =
      new Tls(
          Mode.OFF, Mode.OFF, Set.of(), false, "", Optional.empty(), Optional.empty(), true, false);

  /** Which connections a node takes. */
  public enum Mode {
    OFF,
    /** With TLS and without it. */
    OPTIONAL,
    REQUIRED;

    /** Whether nodes with these two modes can connect to each other. */
    public boolean fits(Mode other) {
      return this == other || this == OPTIONAL || other == OPTIONAL;
    }
  }

  /**
   * Certificates of a cluster.
   *
   * @param authorities digests of the CAs that have to be trusted, or are trusted
   * @param issuers digests of the CAs that came with the certificates, without those that were
   *     added to {@code authorities} before or afterwards
   * @param origin digest of what the certificates are made from. New ones are needed if it changes.
   * @param begin when the first one becomes valid
   * @param end when the first one expires
   */
  public record Certificates(
      Set<String> authorities, Set<String> issuers, String origin, Instant begin, Instant end) {
    public Certificates {
      authorities = Set.copyOf(authorities);
      issuers = Set.copyOf(issuers);
    }

    /** Whether it is time for new ones: two thirds of their time are over. */
    public boolean isDue(Instant now) {
      return now.isAfter(end.minus(life().dividedBy(3)));
    }

    /** Whether they should be renewed by now: a tenth of their time is left, or a month. */
    public boolean isEnding(Instant now) {
      var tenth = life().dividedBy(10);
      return now.isAfter(end.minus(tenth.compareTo(MONTH) < 0 ? tenth : MONTH));
    }

    private Duration life() {
      return Duration.between(begin, end);
    }
  }

  public Tls {
    pods = Set.copyOf(pods);
  }
}
