package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An entry of {@code spec.tenantNamespaces}: what the KvTenants of one namespace may have. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TenantNamespace(
    @JsonPropertyDescription("Name of the namespace.")
        @Required
        @Size(min = 1, max = 63)
        @Pattern(KvTenant.LABEL)
        String name,
    @JsonPropertyDescription(
            "Beginning of the prefixes of its KvTenants, for example /shop/. The namespace can read and change all keys that begin with it, also those that exist already.")
        @Required
        @Size(min = 1, max = 256)
        String prefix,
    @JsonPropertyDescription("Number of tenants that it can have. Default: any number.") @Min(1)
        @Nullable Integer maxTenants,
    @JsonPropertyDescription(
            "Highest limits of each of its tenants. They apply if a KvTenant sets a higher limit, or none.")
        @Nullable TenantLimits limits) {}
