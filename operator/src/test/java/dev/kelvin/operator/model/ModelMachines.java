package dev.kelvin.operator.model;

import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Wanted;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The Kubernetes nodes and their scheduler. Every volume is local, and is bound with its pod. */
final class ModelMachines {
  static final String UNSCHEDULABLE = "Unschedulable";

  static final class Machine {
    final String name;
    boolean cordoned;
    boolean full;
    boolean deleted;
    Optional<Instant> unreachableSince = Optional.empty();
    int staticVolumes;

    private Machine(String name) {
      this.name = name;
    }

    boolean isOpen() {
      return !cordoned && unreachableSince.isEmpty();
    }

    @Override
    public String toString() {
      return name
          + (cordoned ? " cordoned" : "")
          + (full ? " full" : "")
          + (deleted ? " deleted" : unreachableSince.isPresent() ? " dead" : "");
    }
  }

  final List<Machine> all = new ArrayList<>();

  /** Whether the pods have a required anti-affinity, and not only a preferred one. */
  boolean exclusive;

  ModelMachines() {
    resize(Wanted.MAX_REPLICAS + 3);
  }

  void resize(int count) {
    all.clear();
    IntStream.range(0, count).forEach(_ -> add());
  }

  Machine add() {
    all.add(new Machine("m" + all.size()));
    return all.getLast();
  }

  void schedule(ModelPod pod, ModelKube kube) {
    var claim = Optional.ofNullable(kube.claims.get(pod.ordinal));
    if (!kube.wanted.ephemeral()
        && claim.filter(c -> c.disk == pod.disk && !c.deleting).isEmpty()) {
      return;
    }
    all.stream()
        .filter(machine -> machine.isOpen() && !machine.full)
        .filter(machine -> !exclusive || kube.podsOn(machine).isEmpty())
        .filter(machine -> claim.stream().allMatch(c -> hasVolume(machine, c)))
        .min(Comparator.comparingInt(machine -> kube.podsOn(machine).size()))
        .ifPresent(
            machine -> {
              pod.machine = machine;
              claim.filter(c -> !c.isBound()).ifPresent(c -> bind(c, machine));
            });
  }

  private static boolean hasVolume(Machine machine, ModelKube.Claim claim) {
    if (claim.isBound()) {
      return claim.machine == machine;
    }
    return switch (claim.maker.storageClass) {
      case ModelKube.MISSING_CLASS -> false;
      case ModelKube.STATIC_CLASS -> machine.staticVolumes > 0;
      default -> true;
    };
  }

  private static void bind(ModelKube.Claim claim, Machine machine) {
    claim.machine = machine;
    if (claim.maker.storageClass.equals(ModelKube.STATIC_CLASS)) {
      machine.staticVolumes--;
    }
  }

  /** The machine to which a pod or its volume is tied. */
  static Optional<Machine> of(ModelPod pod, ModelKube kube) {
    return Optional.ofNullable(pod.machine)
        .or(() -> Optional.ofNullable(kube.claims.get(pod.ordinal)).map(claim -> claim.machine));
  }

  Placement placement(ModelKube kube) {
    var ofPods = new TreeMap<Integer, String>();
    var outages = new TreeMap<Integer, Placement.Outage>();
    kube.pods.forEach(
        (ordinal, pod) -> {
          of(pod, kube).ifPresent(machine -> ofPods.put(ordinal, machine.name));
          of(pod, kube)
              .flatMap(
                  machine ->
                      machine.unreachableSince.map(
                          since ->
                              new Placement.Outage(
                                  machine.deleted ? pod.created : since,
                                  machine.cordoned && !machine.deleted)))
              .ifPresent(outage -> outages.put(ordinal, outage));
        });
    return new Placement(
        new Placement.Domains(ofPods, names(Machine::isOpen)),
        Placement.UNKNOWN.zones(),
        names(machine -> !machine.isOpen() && !machine.deleted),
        exclusive,
        outages);
  }

  private Set<String> names(Predicate<Machine> which) {
    return all.stream().filter(which).map(machine -> machine.name).collect(Collectors.toSet());
  }
}
