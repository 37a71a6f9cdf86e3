package dev.kelvin.store.read;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.Source;

/**
 * Evaluates the compares of transactions, by etcd's rules.
 *
 * @param revision revision at which the keys are read
 */
public record Compares(Source state, long revision) {
  /** Whether all compares of a transaction hold. Those of nested ones do not count. */
  public boolean hold(TxnRequest request) {
    return request.getCompareList().stream().allMatch(this::holds);
  }

  public boolean holds(Compare compare) {
    if (Ranges.single(compare.getRangeEnd())) {
      var version = state.at(compare.getKey(), revision);
      return version == null ? holdsForAbsent(compare) : holds(compare, version);
    }
    boolean any = false;
    try (var scan = state.scan(compare.getKey(), Ranges.end(compare.getRangeEnd()), revision)) {
      while (scan.next()) {
        if (state.retired()) {
          throw new RangeCursor.GoneException();
        }
        any = true;
        if (!holds(compare, scan.version())) {
          return false;
        }
      }
    }
    return any || holdsForAbsent(compare);
  }

  /** Compares a key that does not exist: no compare of its value holds, and its numbers are 0. */
  public boolean holdsForAbsent(Compare compare) {
    return compare.getTarget() != Compare.CompareTarget.VALUE
        && holds(compare, new Version(0, 0, 0, 0, 0, ByteString.EMPTY));
  }

  /** Compares one version of a key. */
  public boolean holds(Compare compare, Version version) {
    int order =
        switch (compare.getTarget()) {
          case VALUE ->
              CompareCosts.readsValue(compare, version.valueBytes())
                  ? ByteString.unsignedLexicographicalComparator()
                      .compare(state.withValue(version).value(), compare.getValue())
                  : 1;
          case CREATE -> Long.compare(version.create(), compare.getCreateRevision());
          case MOD -> Long.compare(version.mod(), compare.getModRevision());
          case VERSION -> Long.compare(version.version(), compare.getVersion());
          case LEASE -> Long.compare(version.lease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
