package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.ORDER;

import dev.kelvin.backup.repository.BackupObject.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The objects of one cluster, and what their names tell.
 *
 * @param id the ID of the cluster, which is new after a restore or a recovery
 * @param objects in the order of their beginnings
 */
@NullMarked
public record Timeline(String id, List<BackupObject> objects) {
  private static final Comparator<BackupObject> OBJECT_ORDER =
      Comparator.comparing(
          BackupObject::extent,
          Comparator.comparing(Extent::after, ORDER)
              .thenComparing(Extent::mark, Marks.BY_POSITION));

  /** A snapshot, and all that follows it without a break. */
  public record Window(Point from, Extent extent) {
    public Span span() {
      return new Span(from, extent.end());
    }
  }

  public Timeline {
    objects = objects.stream().sorted(OBJECT_ORDER).toList();
  }

  public static String idOf(long clusterId) {
    return HexFormat.of().toHexDigits(clusterId);
  }

  public List<BackupObject> snapshots() {
    return objects.stream().filter(object -> object.kind() == Kind.SNAPSHOT).toList();
  }

  public long bytes() {
    return objects.stream().mapToLong(BackupObject::bytes).sum();
  }

  /** From the first to the last object, across gaps. There must be an object. */
  public Extent extent() {
    return objects.stream().map(BackupObject::extent).reduce(Extent::plus).orElseThrow();
  }

  /** As {@link #extent}, but from the first snapshot if there is one. */
  public Span span() {
    return new Span(
        snapshots().stream().findFirst().orElse(objects.getFirst()).extent().end(), extent().end());
  }

  /** What continuous writers have dealt with: changes, and noted gaps. */
  private Stream<Extent> followed() {
    return objects.stream()
        .filter(object -> object.kind() != Kind.SNAPSHOT)
        .map(BackupObject::extent);
  }

  /** The stretch after which a writer goes on; empty if there are only snapshots. */
  public Optional<Extent> head() {
    return followed().reduce(Extent::plus);
  }

  /** Joins extents that touch. They must be in order. */
  private static List<Extent> join(Stream<Extent> extents) {
    var joined = new ArrayList<Extent>();
    extents.forEachOrdered(
        next -> {
          boolean touches = !joined.isEmpty() && joined.getLast().touches(next.after());
          joined.add(touches ? joined.removeLast().plus(next) : next);
        });
    return joined;
  }

  /** What can be restored, the oldest first. */
  public List<Window> windows() {
    var snapshots = snapshots();
    var windows = new ArrayList<Window>();
    int next = 0;
    for (var unbroken :
        join(
            objects.stream()
                .filter(object -> object.kind() != Kind.GAP)
                .map(BackupObject::extent))) {
      int first = next;
      while (next < snapshots.size() && unbroken.touches(snapshots.get(next).extent().after())) {
        next++;
      }
      if (next > first) {
        var base = snapshots.get(first).extent();
        windows.add(new Window(base.end(), base.plus(unbroken)));
      }
    }
    return windows;
  }

  /** What cannot be restored, although changes before and after it were written. */
  public List<Span> gaps() {
    var gaps = new ArrayList<Span>();
    head()
        .ifPresent(
            followed -> {
              var windows = windows();
              for (int i = 0; i < windows.size(); i++) {
                var before = windows.get(i).extent();
                if (followed.touches(before.through())
                    && !followed.through().equals(before.through())) {
                  gaps.add(
                      new Span(
                          before.end(),
                          i + 1 < windows.size() ? windows.get(i + 1).from() : followed.end()));
                }
              }
            });
    return gaps;
  }

  /** Describes the objects that must have been there once. */
  public List<String> missing() {
    var missing = new ArrayList<String>();
    followed()
        .findFirst()
        .filter(
            first ->
                snapshots().stream()
                    .noneMatch(snapshot -> first.touches(snapshot.extent().after())))
        .ifPresent(
            first ->
                missing.add(
                    "timeline %s: the snapshot or the changes before revision %d are missing"
                        .formatted(id, first.after().getRevision() + 1)));
    var unbroken = join(followed());
    for (int i = 1; i < unbroken.size(); i++) {
      missing.add(
          "timeline %s: the changes between the revisions %d and %d are missing"
              .formatted(
                  id,
                  unbroken.get(i - 1).through().getRevision(),
                  unbroken.get(i).after().getRevision() + 1));
    }
    return missing;
  }
}
