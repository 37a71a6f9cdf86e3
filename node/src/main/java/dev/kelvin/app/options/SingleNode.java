package dev.kelvin.app.options;

import dev.kelvin.app.options.OptionSources.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The option {@code --single-node}: a node that is a cluster of its own, without any other option.
 * It founds its cluster when its disk is empty. That is safe only because nodes on other machines
 * cannot reach it: a lost disk never leads to a second cluster beside other members of the first.
 */
final class SingleNode {
  private SingleNode() {}

  /**
   * Adds the options that this one stands for, unless they are given. Removes the option if another
   * one names a cluster to found or to join, or an address for other nodes. So it can be part of
   * the default command of an image.
   */
  static void complete(Map<ServerOption, Value> given) {
    var option = given.get(ServerOption.SINGLE_NODE);
    if (option == null) {
      return;
    }
    if (isSet(given, ServerOption.BOOTSTRAP)
        || isSet(given, ServerOption.JOIN)
        || isSet(given, ServerOption.INITIAL_CLUSTER)
        || given.containsKey(ServerOption.LISTEN_PEER)) {
      given.remove(ServerOption.SINGLE_NODE);
      return;
    }
    for (var cluster : List.of(ServerOption.JOIN, ServerOption.INITIAL_CLUSTER)) {
      if (given.containsKey(cluster)) {
        throw new OptionException(
            "%s: is empty, so %s would bootstrap a cluster of its own; name the other members, or leave the option out"
                .formatted(given.get(cluster).spelling(), option.spelling()));
      }
    }
    if (option.text().matches("|true|false")) {
      throw new OptionException(
          "%s: must be the host to listen on for clients, such as 127.0.0.1 or 0.0.0.0, got \"%s\""
              .formatted(option.spelling(), option.text()));
    }
    for (var listen : List.of(ServerOption.LISTEN_CLIENT, ServerOption.LISTEN_HTTP)) {
      var address = new Address(option.text(), Address.parse(listen.standard()).port());
      given.putIfAbsent(listen, new Value(address.toString(), option.spelling()));
    }
    // As with etcd, clients are on this machine or come through a port that a container publishes.
    address(given, ServerOption.LISTEN_CLIENT)
        .filter(Address::wildcard)
        .map(client -> new Address("127.0.0.1", client.port()).toString())
        .ifPresent(
            reachable ->
                given.putIfAbsent(
                    ServerOption.ADVERTISE_CLIENT, new Value(reachable, option.spelling())));
  }

  private static boolean isSet(Map<ServerOption, Value> given, ServerOption option) {
    var value = given.get(option);
    return value != null && !value.text().equals(option.standard());
  }

  /** Returns empty for an address that is not valid. {@link OptionParser} reports it. */
  private static Optional<Address> address(Map<ServerOption, Value> given, ServerOption option) {
    var value = given.get(option);
    try {
      return Optional.of(Address.parse(value == null ? option.standard() : value.text()));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
