package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.NodeStatus.Alarm;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds problems that prevent clients from writing although the members are healthy: alarms, which
 * are active until somebody disarms them, and disks that are almost full. The operator only reports
 * them.
 */
public final class Alarms {
  private static final String DISK = "ShortOfDiskSpace";
  private static final String NOSPACE = "AlarmNoSpace";
  private static final String CORRUPT = "AlarmCorrupt";
  private static final String OTHER = "Alarm";

  /** These reasons of the condition Degraded cause an event. */
  public static final Set<String> REASONS = Set.of(DISK, NOSPACE, CORRUPT, OTHER);

  /**
   * The number of names in a message is limited, because anybody can raise alarms for members that
   * do not exist.
   */
  private static final int NAMES = 7;

  private Alarms() {}

  /** The most serious problem comes last. */
  static List<Trouble> of(View view) {
    List<Trouble> troubles = new ArrayList<>();
    var small =
        view.facts().pods().stream()
            .filter(p -> p.node().filter(NodeStatus::shortOfSpace).isPresent())
            .map(p -> view.pod(p.ordinal()))
            .toList();
    if (!small.isEmpty()) {
      troubles.add(
          new Trouble(
              DISK,
              "short of disk space: %s; a leader without space refuses writes that add data: %s"
                  .formatted(names(small), Risks.spaceRemedy(view))));
    }
    var types = standing(view);
    var noSpace = types.remove("NOSPACE");
    var corrupt = types.remove("CORRUPT");
    types.forEach(
        (type, whose) ->
            troubles.add(
                new Trouble(
                    OTHER,
                    "alarm %s of %s stands until it is disarmed".formatted(type, names(whose)))));
    if (noSpace != null) {
      troubles.add(
          new Trouble(
              NOSPACE,
              "alarm NOSPACE of %s: writes that add data are refused; delete keys and compact (kelvin compact now), or raise node.quotaBackendBytes, then disarm it (etcdctl alarm disarm)"
                  .formatted(names(noSpace))));
    }
    if (corrupt != null) {
      troubles.add(
          new Trouble(
              CORRUPT,
              "alarm CORRUPT of %s: nothing can be changed until it is disarmed (etcdctl alarm disarm)"
                  .formatted(names(corrupt))));
    }
    return troubles;
  }

  /**
   * The active alarms: the names of the members that have them, by type. They come from the leader,
   * or from all members that answer if there is no leader.
   */
  private static TreeMap<String, TreeSet<String>> standing(View view) {
    var types = new TreeMap<String, TreeSet<String>>();
    view.serving()
        .map(l -> l.alarms().stream())
        .orElseGet(() -> view.ours().flatMap(n -> n.alarms().stream()))
        .forEach(a -> types.computeIfAbsent(a.type(), _ -> new TreeSet<>()).add(whose(view, a)));
    return types;
  }

  private static String whose(View view, Alarm alarm) {
    return view.members().stream()
        .filter(m -> m.id() == alarm.member() && m.ordinal() >= 0)
        .findFirst()
        .map(m -> view.pod(m.ordinal()))
        .orElseGet(() -> "member " + View.hex(alarm.member()));
  }

  private static String names(Collection<String> all) {
    var some = String.join(", ", all.stream().limit(NAMES).toList());
    return all.size() > NAMES ? "%s and %d more".formatted(some, all.size() - NAMES) : some;
  }
}
