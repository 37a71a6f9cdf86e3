package dev.kelvin.operator.report;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.KvClusterStatus.AuthStatus;
import dev.kelvin.operator.crd.KvClusterStatus.FoundingStatus;
import dev.kelvin.operator.crd.KvClusterStatus.OperationStatus;
import dev.kelvin.operator.crd.KvClusterStatus.RecoveryStatus;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.VolumeSpec;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the records that the operator needs later, to and from the text in the status and in
 * annotations. Text that cannot be read is an error and never counts as missing, because a founding
 * must not be overlooked.
 */
public final class Records {
  private Records() {}

  /**
   * @throws IllegalArgumentException if the status contains a value that cannot be read
   */
  public static Recorded read(KvClusterStatus status) {
    if (status == null) {
      return Recorded.NOTHING;
    }
    try {
      return new Recorded(
          Optional.ofNullable(status.founding())
              .map(f -> new Founding(id(f.clusterId()), id(f.incarnation()))),
          Optional.ofNullable(status.recovery()).map(Records::recovery),
          Optional.ofNullable(status.operation()).map(Records::operation),
          managed(status),
          position(status),
          Optional.ofNullable(status.revisionsSkippedAt()).map(Instant::parse),
          Optional.ofNullable(status.kept()).filter(k -> k.size() != null).map(Records::volumes));
    } catch (DateTimeException | NullPointerException e) {
      // A time is invalid, or a part of a record is missing.
      throw new IllegalArgumentException("a record in the status: " + e.getMessage(), e);
    }
  }

  /** The users and roles for which the operator is responsible; empty if there never were any. */
  public static Optional<Managed> managed(KvClusterStatus status) {
    return Optional.ofNullable(status)
        .map(KvClusterStatus::auth)
        .map(a -> new Managed(names(a.roles()), names(a.users())));
  }

  /** The log position that the cluster has reached; empty if none is known. */
  public static String position(KvClusterStatus status) {
    return Optional.ofNullable(status).map(KvClusterStatus::logPosition).orElse("");
  }

  private static VolumeSpec volumes(KeptStatus kept) {
    return new VolumeSpec(
        Effective.bytes(kept.size()),
        Objects.requireNonNullElse(kept.storageClassName(), ""),
        Set.copyOf(Objects.requireNonNullElse(kept.unfinishedEdits(), List.of())));
  }

  private static Set<String> names(List<String> listed) {
    return Set.copyOf(Objects.requireNonNullElse(listed, List.of()));
  }

  private static Recovery recovery(RecoveryStatus r) {
    return new Recovery(
        Objects.requireNonNull(r.name(), "recovery without a name"),
        Recovery.Outcome.valueOf(r.outcome()),
        ordinal(r.survivor()),
        id(r.member()),
        id(r.from()),
        id(r.to()));
  }

  private static Operation operation(OperationStatus o) {
    var kind =
        Arrays.stream(Kind.values())
            .filter(k -> k.word().equals(o.kind()))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("operation " + o.kind()));
    return new Operation(
        kind,
        Objects.requireNonNull(o.target(), "operation without a target"),
        o.members(),
        o.progress(),
        Instant.parse(o.startedAt()),
        Instant.parse(o.deadline()));
  }

  static FoundingStatus write(Founding f) {
    return new FoundingStatus(hex(f.clusterId()), hex(f.incarnation()));
  }

  /**
   * @param pod name of the survivor's pod
   */
  static RecoveryStatus write(Recovery r, String pod) {
    return new RecoveryStatus(
        r.name(), r.outcome().name(), pod, hex(r.member()), hex(r.from()), hex(r.to()));
  }

  static OperationStatus write(Operation o) {
    return new OperationStatus(
        o.kind().word(),
        o.target(),
        o.members(),
        o.progress(),
        o.since().toString(),
        o.deadline().toString());
  }

  static AuthStatus write(Managed m) {
    return new AuthStatus(
        m.roles().stream().sorted().toList(), m.users().stream().sorted().toList());
  }

  /** The mark of a founding: cluster ID and incarnation, in hexadecimal. */
  public static String mark(Founding f) {
    return hex(f.clusterId()) + "/" + hex(f.incarnation());
  }

  /**
   * @throws IllegalArgumentException if {@link #mark(Founding)} cannot have written the mark
   */
  public static Founding founding(String mark) {
    var parts = mark.split("/", -1);
    if (parts.length != 2) {
      throw new IllegalArgumentException("not the mark of a founding: " + mark);
    }
    return new Founding(id(parts[0]), id(parts[1]));
  }

  /** The mark of a recovery. Its name comes last, because it may contain any character. */
  public static String mark(Recovery r) {
    // %d would write the digits of the locale.
    return "%s %s %s %s %s %s"
        .formatted(
            r.outcome(), r.survivor(), hex(r.member()), hex(r.from()), hex(r.to()), r.name());
  }

  /**
   * @throws IllegalArgumentException if {@link #mark(Recovery)} cannot have written the mark
   */
  public static Recovery recovery(String mark) {
    var parts = mark.split(" ", 6);
    if (parts.length != 6) {
      throw new IllegalArgumentException("not the mark of a recovery: " + mark);
    }
    return new Recovery(
        parts[5],
        Recovery.Outcome.valueOf(parts[0]),
        Integer.parseInt(parts[1]),
        id(parts[2]),
        id(parts[3]),
        id(parts[4]));
  }

  /** An ID in the form that people see: 16 hexadecimal digits. */
  public static String hex(long id) {
    return "%016x".formatted(id);
  }

  private static long id(String hex) {
    return HexFormat.fromHexDigitsToLong(hex);
  }

  /** The ordinal in a pod's name. */
  private static int ordinal(String pod) {
    return Integer.parseInt(pod.substring(pod.lastIndexOf('-') + 1));
  }
}
