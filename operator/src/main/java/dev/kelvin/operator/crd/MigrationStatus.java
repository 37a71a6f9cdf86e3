package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code status.migration}. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationStatus(
    @JsonPropertyDescription(
            "Starting, Following, Failing while the task that follows etcd fails, CuttingOver, CreatingUsers, and Done when clients can log in and write. Otherwise Abandoning, Abandoned, or Stopped if fromEtcd was removed too early.")
        String phase,
    @JsonPropertyDescription(
            "Number of revisions that the cluster is behind the last one that it has heard of from etcd.")
        @Nullable Long lagRevisions,
    @JsonPropertyDescription(
            "Number of the last cutover that was begun. The operator begins only higher ones.")
        @Nullable Integer cutover,
    @JsonPropertyDescription("Why that cutover has failed.") @Nullable String cutoverFailure) {}
