package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/** The field {@code spec.bootstrap}: how the cluster begins. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value =
        "[has(self.fromSnapshot), has(self.fromEtcd), has(self.fromBackup)].filter(given, given).size() <= 1",
    message = "a cluster has one origin: set only one field of bootstrap")
public record Bootstrap(
    @JsonPropertyDescription(
            "A snapshot of Kelvin or etcd, saved with etcdctl snapshot save. The new cluster starts with its data.")
        FromSnapshot fromSnapshot,
    @JsonPropertyDescription(
            "A running etcd. The new cluster copies it and follows it with the same revisions. It refuses writes from the phase Following to the cutover. An earlier write makes the migration fail.")
        FromEtcd fromEtcd,
    @JsonPropertyDescription(
            "Backups to restore, also for point-in-time recovery. By default, it is the newest state in spec.backup.target. The new cluster skips revisions, so that watches of the old one start again.")
        FromBackup fromBackup) {

  /** A snapshot file in a volume. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @ValidationRule(
      value =
          "(has(self.bumpRevision) && self.bumpRevision > 0) == (has(self.markCompacted) && self.markCompacted)",
      message =
          "fromSnapshot.bumpRevision and markCompacted go together: who watched the old cluster must be told that revisions were skipped")
  @ValidationRule(
      value =
          "!self.path.startsWith('/') && self.path != '..' && !self.path.startsWith('../') && !self.path.contains('/../') && !self.path.endsWith('/..')",
      message =
          "fromSnapshot.path is relative to the volume: no / at its beginning, and no .. in it")
  public record FromSnapshot(
      @JsonPropertyDescription(
              "PersistentVolumeClaim that contains the file, in the namespace of the KvCluster. The first pod mounts it read-only until the cluster is created.")
          @Required
          @Size(min = 1, max = 253)
          @Pattern("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")
          String claimName,
      @JsonPropertyDescription(
              "Path of the file within the volume, for example backups/monday.db. The file must be readable for group 65532 or for all users.")
          @Required
          @Size(min = 1, max = 1024)
          String path,
      @JsonPropertyDescription(
              "Number of revisions to skip after the revision of the snapshot. By default, the new cluster skips all that the old one can have used, and keeps the history. 0 skips none. Other numbers need markCompacted.")
          @Min(0)
          @Max(MAX_BUMP)
          Long bumpRevision,
      @JsonPropertyDescription(
              "Marks all revisions up to the new one as compacted. Needs bumpRevision.")
          Boolean markCompacted) {
    /** The node has the same limit. */
    static final long MAX_BUMP = 1L << 48;
  }
}
