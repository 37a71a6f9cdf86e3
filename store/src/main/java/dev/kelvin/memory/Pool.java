package dev.kelvin.memory;

import java.util.Locale;

/**
 * The parts of a {@link MemoryPlan}. Requests wait only for {@link #BULK} and {@link #RESPONSES},
 * and in this order, so they never wait for each other in a circle.
 */
public enum Pool {
  /** Requests of all protocols, from their first byte to their response. */
  REQUESTS(5, 4, "send fewer large requests at once"),
  /** Ranges that are sent in pieces, and the objects of transactions with very many parts. */
  BULK(3, 4, "read fewer long lists at once, and split large transactions"),
  /** Responses that are sent as a whole, until their clients have them. */
  RESPONSES(8, 8, "look for clients that do not read their responses"),
  /** Writes on their way through the log. */
  WRITES(5, 4, "send fewer large writes at once"),
  /** Changes on their way to watches, and what the clients of streams have not read. */
  EVENTS(4, 8, "look for clients that do not read their watches"),
  /** Leases, also those of keys with a TTL. */
  LEASES(2, 2, "let keys share leases"),
  /** Connections, streams and watches. */
  CLIENTS(3, 2, "watch prefixes instead of single keys, or spread the clients over the members");

  /** The part of the plan that no other pool can take. */
  final int ownPercent;

  /** With all that it borrows, the pool has at most the heap divided by this number. */
  final int heapDivisor;

  public final String remedy;

  Pool(int ownPercent, int heapDivisor, String remedy) {
    this.ownPercent = ownPercent;
    this.heapDivisor = heapDivisor;
    this.remedy = remedy;
  }

  /** The name in metrics and in the log. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
