package dev.kelvin.operator.app;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.NodeStatus;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The gauges of what only the operator knows about the members of a cluster as a whole. */
@NullMarked
enum MemberGauge {
  SPEC_REPLICAS("Members that the spec asks for"),
  VOTERS("Voters, healthy or not"),
  IDS("Different cluster IDs among the pods that answer"),
  OTHER_HISTORIES("Folders in which members keep writes that the cluster lacks");

  final String description;

  MemberGauge(String description) {
    this.description = description;
  }

  String meterName() {
    return "kelvin.cluster." + name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** Returns NaN for what is unknown. */
  double value(KvClusterStatus status, Facts facts) {
    var nodes = facts.pods().stream().flatMap(pod -> pod.node().stream());
    return switch (this) {
      case SPEC_REPLICAS -> facts.wanted().replicas();
      case VOTERS -> voters(status);
      case IDS -> nodes.mapToLong(NodeStatus::cluster).filter(id -> id != 0).distinct().count();
      case OTHER_HISTORIES -> nodes.mapToInt(node -> node.history().others().size()).sum();
    };
  }

  private static double voters(KvClusterStatus status) {
    long voters =
        Stream.ofNullable(status.members())
            .flatMap(List::stream)
            .filter(member -> member.role() != KvClusterStatus.Role.Learner)
            .count();
    return voters == 0 ? Double.NaN : voters;
  }
}
