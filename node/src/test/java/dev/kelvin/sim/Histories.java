package dev.kelvin.sim;

import dev.kelvin.checker.Violation;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * All entries that any node has applied, as a tree. It branches only where disks have gone back. A
 * node that continues one branch with an entry of another has mixed two histories.
 */
final class Histories {
  private record Name(long index, long term, int data) {}

  private record Place(Applied parent, Name name) {}

  /** An entry on top of all those before it. */
  static final class Applied {
    final Applied parent;
    final long index;
    final boolean skipsRevisions;

    private Applied(Applied parent, long index, boolean skipsRevisions) {
      this.parent = parent;
      this.index = index;
      this.skipsRevisions = skipsRevisions;
    }

    /** This entry and all before it, the newest first. */
    Stream<Applied> history() {
      return Stream.iterate(this, entry -> entry != null, entry -> entry.parent);
    }

    Applied at(long earlierIndex) {
      return history().filter(entry -> entry.index == earlierIndex).findFirst().orElseThrow();
    }
  }

  final Applied root = new Applied(null, 0, false);
  private final Map<Place, Applied> all = new LinkedHashMap<>();
  private final Map<Name, Applied> parents = new HashMap<>();

  Applied apply(Applied parent, Entry entry, String node) {
    var name = new Name(entry.index(), entry.term(), Arrays.hashCode(entry.data()));
    // Only entries with data are unique.
    if (entry.data().length > 0 && !parents.computeIfAbsent(name, _ -> parent).equals(parent)) {
      throw new Violation(
          "one history",
          "%s applies entry %d of term %d after other entries than the node that applied it first"
              .formatted(node, entry.index(), entry.term()));
    }
    boolean skips = CommandCodec.hasKind(entry.data(), CommandKind.SKIP_REVISIONS);
    return all.computeIfAbsent(
        new Place(parent, name), _ -> new Applied(parent, entry.index(), skips));
  }

  Collection<Applied> all() {
    return all.values();
  }
}
