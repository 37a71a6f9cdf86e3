package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;

/** The field {@code spec.network}: who may connect to the pods. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Network(
    @JsonPropertyDescription(
            "Who can connect to the client ports, in the format of from in a NetworkPolicy (kubectl explain networkpolicy.spec.ingress.from). An empty list admits everybody. If you remove the field, the list stays. In a cluster that never had it, pods of the same namespace and of tenantNamespaces can connect, or everybody if a service for clients is a NodePort or LoadBalancer.")
        @Size(max = 64)
        @ValidationRule(
            value =
                "self.all(p, has(p.ipBlock) != (has(p.podSelector) || has(p.namespaceSelector)))",
            message =
                "each entry of network.from has an ipBlock, or a podSelector or namespaceSelector or both")
        List<NetworkPolicyPeer> from) {}
