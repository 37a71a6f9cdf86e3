package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code spec.bootstrap.fromBackup}. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FromBackup(
    @JsonPropertyDescription("Where the backups are. Default: spec.backup.target.")
        @Nullable BackupTarget target,
    @JsonPropertyDescription(
            "A time with its zone, or a revision in quotes. Default: the newest state.")
        @Size(max = 64)
        @ValidationRule(
            value =
                "self.matches('^([1-9][0-9]*|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9]{2}:[0-9]{2}))$')",
            message =
                "fromBackup.at is a time with its zone, such as 2027-01-02T14:02:00+01:00, or a revision")
        @Nullable String at,
    @JsonPropertyDescription(
            "ID of the cluster whose backups are meant, if those of several clusters would fit.")
        @Pattern("^[0-9a-f]{16}$")
        @Nullable String timeline,
    @JsonPropertyDescription(
            "Secret with the private key of age for encrypted backups, under the key identity. Default: spec.backup.identitySecretName.")
        @Size(min = 1, max = 253)
        @Pattern(Auth.SECRET)
        @Nullable String identitySecretName,
    @JsonPropertyDescription(
            "If true, the cluster starts empty when the destination answers and has no backup at all. With at or timeline, a backup is always required. Default: false.")
        @Nullable Boolean optional) {

  /** Whether it names a moment or a timeline, and so does not mean the newest state. */
  public boolean pinned() {
    return at != null || timeline != null;
  }

  /** Whether a target without any backup means that the cluster starts empty. */
  public boolean mayStartEmpty() {
    return Boolean.TRUE.equals(optional) && !pinned();
  }
}
