package dev.kelvin.backup.repository;

import dev.kelvin.backup.JsonOutput;
import dev.kelvin.proto.history.HistoryStatus;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where the cluster of a timeline comes from. Timelines that an earlier release began have none.
 *
 * @param restored whether it was founded with data
 * @param ancestors the timelines from which it was restored or recovered, and those that were
 *     passed over then
 * @param restoredRevision the revision with which it was founded; 0 if there is none, or it is
 *     unknown
 */
@NullMarked
public record Descent(boolean restored, List<String> ancestors, long restoredRevision) {
  private static final Descent STRANGER = new Descent(false, List.of(), 0);

  public static Descent of(HistoryStatus status) {
    var ancestors =
        Stream.concat(
                status.getAncestorsList().stream(),
                status.getProvenance().getClusterIdsList().stream())
            .map(Timeline::idOf)
            .toList();
    return new Descent(
        status.hasProvenance() || !ancestors.isEmpty(),
        ancestors,
        status.getProvenance().getRestoredRevision());
  }

  /** One that cannot be read names no ancestor. */
  public static Optional<Descent> read(Repository repository, String timeline) throws IOException {
    return repository
        .readText(name(timeline))
        .map(
            text ->
                JsonOutput.parse(text, Descent.class)
                    .filter(descent -> Objects.nonNull(descent.ancestors))
                    .orElse(STRANGER));
  }

  public void write(Repository repository, String timeline) throws IOException {
    repository.writeText(name(timeline), JsonOutput.of(this));
  }

  private static String name(String timeline) {
    return timeline + "/descent.json";
  }
}
