package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;
import java.util.Map;

/**
 * The field {@code spec.metrics}: how Prometheus scrapes the cluster. Every node has {@code
 * /metrics} on port 2381.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Metrics(
    @JsonPropertyDescription(
            "Whether to create a ServiceMonitor if the Prometheus operator's CRD is installed. Default: true.")
        @Default("true")
        Boolean serviceMonitor,
    @JsonPropertyDescription("How often to scrape, for example 30s (the default).")
        @Default("30s")
        @Size(max = 16)
        @Pattern(NodeSettings.DURATION)
        String interval,
    @JsonPropertyDescription(
            "Labels for the ServiceMonitor. Prometheus selects ServiceMonitors by their labels.")
        Map<String, String> labels,
    @JsonPropertyDescription(
            "Who can read the metrics and nothing else, in the format of network.from. With this field, the members have port 2382 for that, and the ServiceMonitor uses it. Adding or removing the field causes a rolling update.")
        @Size(max = 64)
        @ValidationRule(
            value =
                "self.all(p, has(p.ipBlock) != (has(p.podSelector) || has(p.namespaceSelector)))",
            message =
                "each entry of metrics.from has an ipBlock, or a podSelector or namespaceSelector or both")
        List<NetworkPolicyPeer> from) {}
