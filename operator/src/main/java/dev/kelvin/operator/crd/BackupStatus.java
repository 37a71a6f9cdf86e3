package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code status.backup}. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStatus(
    @JsonPropertyDescription(
            "Whether the backup agent answers and has no trouble. During a migration, it waits for the cutover. If backups fail, the condition Degraded says why.")
        boolean healthy,
    @JsonPropertyDescription("URL or volume claim of the destination.") String target,
    @JsonPropertyDescription("Whether every change is kept, and not only snapshots.")
        @Nullable Boolean continuous,
    @JsonPropertyDescription("Age of the newest state in the destination.")
        @Nullable Long lagSeconds,
    @JsonPropertyDescription(
            "Beginning of the newest window without a gap. Every moment in it can be restored.")
        @Nullable Point restorableFrom,
    @JsonPropertyDescription("End of that window.") @Nullable Point restorableTo,
    @JsonPropertyDescription("Number of gaps before that window. kelvin backup list shows them.")
        @Nullable Integer gaps,
    @JsonPropertyDescription("Time of the next snapshot.") @Nullable String nextSnapshotAt,
    @JsonPropertyDescription("The last test of the newest backup.") @Nullable TestRestore lastTest,
    @JsonPropertyDescription(
            "True if a cluster of the same origin takes writes beside this one, and has the same destination.")
        @Nullable Boolean twoPrimaries) {

  /** A state of the cluster. */
  public record Point(
      @JsonPropertyDescription("Revision of the state.") long revision,
      @JsonPropertyDescription("Time of the state.") String time) {}

  public record TestRestore(
      @JsonPropertyDescription("Time of the test.") String time,
      @JsonPropertyDescription("Whether the backup was good.") boolean ok,
      @JsonPropertyDescription(
              "False if the backup was only checked, because its private key is missing.")
          boolean restored) {}
}
