package dev.kelvin.app.options;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The option {@code --initial-cluster}: the nodes that form a new cluster. All of them get the same
 * list, so they agree on the node that founds the cluster. The others join it.
 *
 * @param self where the other nodes reach this one
 * @param others where this node reaches the others
 */
public record InitialCluster(Address self, List<Address> others) {
  private static final Comparator<Address> ORDER = Comparator.comparing(Address::toString);

  /**
   * Parses {@code n1=http://n1:2380,n2=http://n2:2380}. As in etcd, a name can occur several times,
   * with one address each. Kelvin uses only the first of them in alphabetical order.
   *
   * @param name the name of this node
   * @return empty for an empty text
   * @throws IllegalArgumentException with a message for the user
   */
  public static Optional<InitialCluster> parse(String text, String name) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    var members = new TreeMap<String, Address>();
    for (var member : text.split(",", -1)) {
      var parts = member.strip().split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException("must be NAME=URL,...");
      }
      var address = Address.parse(parts[1]);
      members.merge(parts[0], address, BinaryOperator.minBy(ORDER));
    }
    if (new HashSet<>(members.values()).size() < members.size()) {
      throw new IllegalArgumentException("must have another URL for each name");
    }
    var self = members.remove(name);
    if (self == null) {
      throw new IllegalArgumentException("must contain this node, as " + name + "=URL");
    }
    return Optional.of(new InitialCluster(self, List.copyOf(members.values())));
  }

  /** Whether this node is the whole cluster. */
  public boolean isAlone() {
    return others.isEmpty();
  }

  /** Returns the nodes that this one joins; empty if it founds the cluster. */
  public List<Address> toJoin() {
    return founds() ? List.of() : others;
  }

  /** Returns the nodes for which this one founds the cluster; empty if another one founds it. */
  public List<Address> toFoundFor() {
    return founds() ? others : List.of();
  }

  private boolean founds() {
    return others.stream().allMatch(other -> ORDER.compare(self, other) < 0);
  }
}
