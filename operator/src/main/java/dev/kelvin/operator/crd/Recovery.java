package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;

/** The field {@code spec.recovery}: a request to recover from a lost quorum with one survivor. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Recovery(
    @JsonPropertyDescription(
            "Any word that differs from the name of the last recovery, because the operator never repeats that one. If a quorum answers, the operator refuses the recovery, and the name counts as used.")
        @Required
        @Size(min = 1, max = 63)
        String name,
    @JsonPropertyDescription(
            "Pod that continues the cluster, for example demo-1. Choose the pod that has the most data. The status names it.")
        @Required
        @Size(min = 3, max = 253)
        @Pattern("^.+-[0-9]+$")
        String survivor,
    @JsonPropertyDescription(
            "Number of revisions to skip. By default, the cluster skips all that the lost members can have used, and keeps the history. A number marks all revisions up to the new one as compacted. 0 skips none.")
        @Min(0)
        @Max(Bootstrap.FromSnapshot.MAX_BUMP)
        Long bumpRevision) {}
