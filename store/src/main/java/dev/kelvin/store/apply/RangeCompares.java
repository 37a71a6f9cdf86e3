package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.journal.CheckedCompares;
import dev.kelvin.proto.journal.TxnAppendix;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.request.Description;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.read.Compares;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.scan.ChangedKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the compares of one transaction that need a whole range. The member that proposed it
 * has counted the keys that violate each, at some revision. So only the keys that have changed
 * since then are read here. Without these counts, or after too many changes, the ranges are
 * scanned. The result is the same.
 */
@NullMarked
final class RangeCompares {
  private final WriteTxn state;
  private final Compares compares;
  private final List<Compare> scanning;
  private final CheckedCompares checked;
  private final Map<Compare, Boolean> results = new HashMap<>();
  private final NavigableMap<ByteString, Change> changed =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final boolean counted;

  /** What may still be spent on the changes, in scanned keys. */
  private long budgetKeys;

  private record Change(@Nullable Version before, @Nullable Version now) {}

  RangeCompares(WriteTxn state, TxnRequest request, Command command) {
    this.state = state;
    compares = new Compares(state, Long.MAX_VALUE);
    scanning = CompareCosts.scanning(Description.of(request));
    checked = appendix(command);
    budgetKeys = checked.getScannedKeys();
    counted =
        checked.getIncarnation() == command.incarnation()
            && checked.getViolationsCount() == scanning.size()
            && checked.getRevision() >= state.compact()
            && checked.getRevision() <= state.revision()
            && state.changedSince(checked.getRevision(), this::note);
  }

  private static CheckedCompares appendix(Command command) {
    try {
      var appendix = Payloads.parse(TxnAppendix.parser(), command.payload());
      return Payloads.parse(CheckedCompares.parser(), appendix.getCheckedCompares());
    } catch (InvalidProtocolBufferException ofClient) {
      return CheckedCompares.getDefaultInstance();
    }
  }

  private boolean note(ByteString key, int bytes) {
    budgetKeys -= 1 + Forecast.keysOf(bytes);
    for (var compare : scanning) {
      if (covers(compare, key)) {
        budgetKeys -= Forecast.LOOKUP_KEYS;
        changed.computeIfAbsent(
            key, _ -> new Change(state.at(key, checked.getRevision()), state.current(key)));
      }
    }
    return budgetKeys >= 0;
  }

  private static boolean covers(Compare compare, ByteString key) {
    var order = ByteString.unsignedLexicographicalComparator();
    var end = Ranges.end(compare.getRangeEnd());
    return order.compare(key, compare.getKey()) >= 0
        && (end == null || order.compare(key, end) < 0);
  }

  boolean holds(Compare compare) {
    return results.computeIfAbsent(compare, counted ? this::holdsByCount : compares::holds);
  }

  private boolean holdsByCount(Compare compare) {
    var end = Ranges.end(compare.getRangeEnd());
    long violations = checked.getViolations(scanning.indexOf(compare));
    for (var change : ChangedKeys.between(changed, compare.getKey(), end).values()) {
      violations += violations(compare, change.now) - violations(compare, change.before);
    }
    if (violations > 0 || compares.holdsForAbsent(compare)) {
      return violations == 0;
    }
    try (var scan = state.scan(compare.getKey(), end, Long.MAX_VALUE)) {
      return scan.next();
    }
  }

  private int violations(Compare compare, @Nullable Version version) {
    return version == null || compares.holds(compare, version) ? 0 : 1;
  }
}
