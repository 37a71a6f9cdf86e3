package dev.kelvin.bench;

import dev.kelvin.bench.scenario.Churn;
import dev.kelvin.bench.scenario.Copies;
import dev.kelvin.bench.scenario.EtcdBenchmark;
import dev.kelvin.bench.scenario.Everyday;
import dev.kelvin.bench.scenario.Founding;
import dev.kelvin.bench.scenario.Interfaces;
import dev.kelvin.bench.scenario.KubernetesObjects;
import dev.kelvin.bench.scenario.LargeKubernetes;
import dev.kelvin.bench.scenario.LargeRequests;
import dev.kelvin.bench.scenario.LargeStore;
import dev.kelvin.bench.scenario.LargeValues;
import dev.kelvin.bench.scenario.Logins;
import dev.kelvin.bench.scenario.PeakMemory;
import dev.kelvin.bench.scenario.PodLists;
import dev.kelvin.bench.scenario.TenMillion;
import dev.kelvin.bench.scenario.WholeLists;
import dev.kelvin.bench.scenario.Zones;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.util.Arrays;
import java.util.Optional;

/** A measurement that runs alone, and has a section of its own in the page of results. */
enum Section {
  EVERYDAY("--only-everyday", "Everyday operations", Everyday.DESCRIPTION),
  INTERFACES("--only-interfaces", "Kelvin's own interfaces", Interfaces.DESCRIPTION),
  COPIES("--only-copies", "Copies at two sizes", Copies.DESCRIPTION),
  PEAK_MEMORY("--only-peak-memory", "Peak memory", PeakMemory.DESCRIPTION),
  LARGE_KUBERNETES(
      "--only-large-kubernetes",
      "The load of a large Kubernetes cluster",
      LargeKubernetes.DESCRIPTION),
  POD_LISTS("--only-pod-lists", "Lists of all pods", PodLists.DESCRIPTION),
  LARGE_STORE("--only-large-store", "A large store", LargeStore.DESCRIPTION),
  START("--only-start", "The start", Founding.DESCRIPTION),
  LARGE("--only-large", "Requests that touch a million keys", LargeRequests.DESCRIPTION),
  LISTS("--only-lists", "Lists of a million keys", WholeLists.DESCRIPTION),
  CHURN("--only-churn", "Short ranges after many changes", Churn.DESCRIPTION),
  LARGE_VALUES("--only-large-values", "Large values", LargeValues.DESCRIPTION),
  ZONES("--only-zones", "Across zones", Zones.DESCRIPTION),
  TEN_MILLION("--only-ten-million", "Ten million keys", TenMillion.DESCRIPTION),
  LOGINS("--only-logins", "Ten thousand logins at once", Logins.DESCRIPTION),
  API_SERVER("--only-api-server", "Behind a Kubernetes API server", KubernetesObjects.DESCRIPTION),
  ETCD_BENCHMARK("--only-etcd-benchmark", "With etcd's load generator", EtcdBenchmark.DESCRIPTION);

  private final String flag;
  final String title;
  final String description;

  Section(String flag, String title, String description) {
    this.flag = flag;
    this.title = title;
    this.description = description;
  }

  Option option() {
    return Option.flag(flag, "Nothing but this: " + title + ".");
  }

  static Optional<Section> chosen(Given given) {
    return Arrays.stream(values())
        .filter(section -> given.flag(section.flag))
        .reduce(
            (one, other) -> {
              throw new UsageException(
                  "%s and %s each run alone: give one of them".formatted(one.flag, other.flag));
            });
  }
}
