package dev.kelvin.operator.facts;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The last size and class that volumes of the cluster have got. They count for a field that the
 * spec lacks, and tell an edit from a difference that was there before.
 *
 * @param storageClass empty for the default class
 * @param unfinished the edits that not all volumes follow yet
 */
@NullMarked
public record VolumeSpec(long bytes, String storageClass, Set<Edit> unfinished) {
  /** An edit of {@code spec.storage} that can need new volumes. */
  public enum Edit {
    CLASS,
    LARGER,
    SMALLER
  }

  public VolumeSpec {
    unfinished = Set.copyOf(unfinished);
  }

  /** The unfinished edits, and those that lead from here to the spec. */
  public Set<Edit> editsTo(Wanted wanted) {
    var edits = new HashSet<>(unfinished);
    if (!wanted.storageClass().equals(storageClass)) {
      edits.add(Edit.CLASS);
    }
    if (wanted.volumeBytes() != bytes) {
      edits.add(wanted.volumeBytes() > bytes ? Edit.LARGER : Edit.SMALLER);
    }
    return edits;
  }
}
