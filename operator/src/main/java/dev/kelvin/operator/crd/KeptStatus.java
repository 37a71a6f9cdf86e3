package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.google.common.base.Strings;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code status.kept}: the values that a careless edit of the spec does not change. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record KeptStatus(
    @JsonPropertyDescription("The last size that a member has got.") @Nullable String size,
    @JsonPropertyDescription(
            "The last storage class that a member has got. Absent for the default.")
        @Nullable String storageClassName,
    @JsonPropertyDescription(
            "The edits of spec.storage for which members have yet to move: CLASS, LARGER or SMALLER.")
        @Nullable List<VolumeSpec.Edit> unfinishedEdits,
    @JsonPropertyDescription("The last value of spec.replaceUnreachableAfter.")
        @Nullable String replaceUnreachableAfter) {
  public static final KeptStatus NONE = new KeptStatus(null, null, null, null);

  public KeptStatus with(VolumeSpec volumes) {
    return new KeptStatus(
        Sizes.quantity(volumes.bytes()),
        Strings.emptyToNull(volumes.storageClass()),
        volumes.unfinished().isEmpty() ? null : volumes.unfinished().stream().sorted().toList(),
        replaceUnreachableAfter);
  }
}
