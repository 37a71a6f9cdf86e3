package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;

/** The field {@code spec.services}: the services that clients use. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Services(
    @JsonPropertyDescription("The service NAME-client. It leads to all members that are ready.")
        Client client,
    @JsonPropertyDescription("The service NAME-leader. It leads to the leader.") Leader leader) {
  private static final String CIDR = "^[0-9a-fA-F.:]+/[0-9]{1,3}$";
  private static final String BALANCED =
      "self.type == 'LoadBalancer' || !has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)";
  private static final String BALANCED_WHY =
      "loadBalancerClass and loadBalancerSourceRanges are for services of type LoadBalancer";
  private static final String OUTSIDE =
      "self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)";
  private static final String OUTSIDE_WHY =
      "externalTrafficPolicy is for services of type NodePort or LoadBalancer";
  private static final String SAME_CLASS =
      "self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass) || self.loadBalancerClass == oldSelf.loadBalancerClass)";
  private static final String SAME_CLASS_WHY =
      "loadBalancerClass cannot be changed while the service is a LoadBalancer: make it a ClusterIP first";

  public enum Type {
    ClusterIP,
    NodePort,
    LoadBalancer
  }

  /** Which pods get connections from outside the Kubernetes cluster. */
  public enum TrafficPolicy {
    Cluster,
    Local
  }

  /** Which pods a client prefers. The names are those of Kubernetes. */
  public enum TrafficDistribution {
    PreferSameZone,
    PreferSameNode,
    PreferClose
  }

  /** The service {@code NAME-client}, which leads to all ready members. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @ValidationRule(value = BALANCED, message = BALANCED_WHY)
  @ValidationRule(value = OUTSIDE, message = OUTSIDE_WHY)
  @ValidationRule(value = SAME_CLASS, message = SAME_CLASS_WHY)
  public record Client(
      @JsonPropertyDescription("ClusterIP, NodePort or LoadBalancer.") @Default("ClusterIP")
          Type type,
      @JsonPropertyDescription("Annotations for the service, for example for a load balancer.")
          Map<String, String> annotations,
      @JsonPropertyDescription(
              "Networks from which a LoadBalancer accepts connections, for example 10.0.0.0/8. Default: all.")
          @Size(max = 64)
          List<@Pattern(CIDR) String> loadBalancerSourceRanges,
      @JsonPropertyDescription(
              "Implementation of the LoadBalancer. Default: that of the Kubernetes cluster.")
          @Size(min = 1, max = 253)
          String loadBalancerClass,
      @JsonPropertyDescription(
              "Cluster or Local. With Local, a NodePort or LoadBalancer leads only to pods on the Kubernetes node that the client has reached, and the pods see the address of the client.")
          TrafficPolicy externalTrafficPolicy,
      @JsonPropertyDescription(
              "PreferSameZone or PreferSameNode: clients connect to a ready member near them, if there is one. Both need Kubernetes 1.34. PreferClose means the same zone, and needs 1.31. Default: any member.")
          TrafficDistribution trafficDistribution) {}

  /** The service {@code NAME-leader}, which leads to the leader. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @ValidationRule(value = BALANCED, message = BALANCED_WHY)
  @ValidationRule(value = OUTSIDE, message = OUTSIDE_WHY)
  @ValidationRule(value = SAME_CLASS, message = SAME_CLASS_WHY)
  public record Leader(
      @JsonPropertyDescription("Whether this service exists. Default: true.") @Default("true")
          Boolean enabled,
      @JsonPropertyDescription("ClusterIP, NodePort or LoadBalancer.") @Default("ClusterIP")
          Type type,
      @JsonPropertyDescription("Annotations for the service.") Map<String, String> annotations,
      @JsonPropertyDescription(
              "Networks from which a LoadBalancer accepts connections, for example 10.0.0.0/8. Default: all.")
          @Size(max = 64)
          List<@Pattern(CIDR) String> loadBalancerSourceRanges,
      @JsonPropertyDescription(
              "Implementation of the LoadBalancer. Default: that of the Kubernetes cluster.")
          @Size(min = 1, max = 253)
          String loadBalancerClass,
      @JsonPropertyDescription(
              "Cluster or Local. With Local, a NodePort or LoadBalancer leads only to pods on the Kubernetes node that the client has reached, and the pods see the address of the client.")
          TrafficPolicy externalTrafficPolicy) {}
}
