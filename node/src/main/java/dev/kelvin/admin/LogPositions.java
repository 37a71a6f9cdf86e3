package dev.kelvin.admin;

import com.google.common.base.Splitter;
import dev.kelvin.proto.care.Continuity;
import dev.kelvin.raft.TermHistory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Lets somebody outside a cluster be its witness. A position names an applied entry by cluster,
 * index, term and the ID of that term, and has the revision at that time.
 */
@NullMarked
final class LogPositions {
  private static final Pattern POSITION = Pattern.compile("[0-9a-f]{1,16}(-[0-9a-f]{1,16}){4}");

  private LogPositions() {}

  static String of(Store store) {
    long index = store.applied().index();
    return store
        .terms()
        .history()
        .at(index)
        .map(
            term ->
                "%x-%x-%x-%x-%x"
                    .formatted(
                        store.cluster().id(), index, term.number(), term.id(), store.revision()))
        .orElse("");
  }

  /** Only for a leader that has applied all that earlier ones have committed. */
  static Continuity continuity(String position, Store store) {
    if (!POSITION.matcher(position).matches()) {
      return Continuity.CONTINUITY_UNKNOWN;
    }
    long[] parts =
        Splitter.on('-')
            .splitToStream(position)
            .mapToLong(part -> Long.parseUnsignedLong(part, 16))
            .toArray();
    long index = parts[1];
    var seen = new TermHistory.Term(index, parts[2], parts[3]);
    var own = store.terms().history().at(index);
    if (parts[0] != store.cluster().id() || own.isEmpty()) {
      return Continuity.CONTINUITY_UNKNOWN;
    }
    var journal = store.journal();
    boolean kept = index <= store.applied().index() && own.get().matches(seen);
    if (kept || !Standbys.hasOwnRevisions(journal) || Journals.isCopy(journal)) {
      return Continuity.KEPT;
    }
    return RevisionSkips.of(journal).endAfter(parts[4]) == 0
        ? Continuity.WENT_BACK
        : Continuity.WENT_BACK_AND_SKIPPED;
  }
}
