package dev.kelvin.memory;

import java.util.EnumMap;
import java.util.Objects;

/** The memory that requests can use: all of a node's, or the share of one owner. */
public interface Pools {
  MemoryPool pool(Pool pool);

  /** Returns new pools that take their memory from these, as {@link MemoryPool#share} does. */
  default Pools share(boolean tenant) {
    var shares = new EnumMap<Pool, MemoryPool>(Pool.class);
    for (var name : Pool.values()) {
      shares.put(name, pool(name).share(tenant));
    }
    return name -> Objects.requireNonNull(shares.get(name));
  }
}
