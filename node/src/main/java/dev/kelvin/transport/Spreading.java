package dev.kelvin.transport;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import dev.kelvin.proto.report.ConnectionCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which connections a member with more than its share asks to connect again. Where they
 * arrive is up to their clients and load balancers, so it gives up when moves have no effect.
 * Connections with streams carry more load, and are spread first. Not thread-safe.
 */
@NullMarked
public final class Spreading {
  public static final long PERIOD_MILLIS = 5000;

  /** Of a member's surplus, this part reaches the emptiest one in a round, if clients draw lots. */
  private static final double PACE = 1.0 / 12;

  private static final int MAX_MOVES = 100;

  /** Finding out whether a connection can move takes a scan of the store. */
  private static final int MAX_TRIES = 4 * MAX_MOVES;

  /** A host whose connections have come back so many times in a row knows no other member. */
  private static final int MAX_RETURNS = 4;

  /** So many moves without one that reaches the emptiest member mean that none can. */
  private static final int MAX_FUTILE_MOVES = 40;

  private static final long FORGET_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** What {@link GrpcConnection} offers. */
  public interface Connection {
    String host();

    boolean isStreaming();

    /** Asks the client to connect again, if no application notices that. Returns whether it has. */
    boolean tryMove();
  }

  private final RandomGenerator random;
  private Group streaming = new Group(true);
  private Group all = new Group(false);
  private long stableSinceMillis;
  private long learnedSinceMillis;

  public Spreading(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Takes one round. Call this every {@link #PERIOD_MILLIS} while all voters serve clients.
   *
   * @param voters their connections, with those of this member
   * @param sinceMillis since when they all do so
   * @return the number of connections that were moved
   */
  public int step(
      ConnectionCounts own,
      List<ConnectionCounts> voters,
      Supplier<? extends List<? extends Connection>> connections,
      long sinceMillis,
      long nowMillis) {
    if (sinceMillis != stableSinceMillis || nowMillis - learnedSinceMillis > FORGET_MILLIS) {
      stableSinceMillis = sinceMillis;
      learnedSinceMillis = nowMillis;
      streaming = new Group(true);
      all = new Group(false);
    }
    int moved = streaming.step(own, voters, connections);
    return moved > 0 ? moved : all.step(own, voters, connections);
  }

  /** Evens out either the connections with streams, or all by moving those without. */
  private final class Group {
    private final boolean withStreams;
    private final Multiset<String> returns = HashMultiset.create();

    /** For the hosts of the last moves, how many connections they had before. */
    private final Map<String, Integer> before = new HashMap<>();

    private int bestFewest;
    private int futileMoves;

    Group(boolean withStreams) {
      this.withStreams = withStreams;
    }

    private int count(ConnectionCounts counts) {
      return withStreams ? counts.getStreaming() : counts.getAll();
    }

    int step(
        ConnectionCounts own,
        List<ConnectionCounts> voters,
        Supplier<? extends List<? extends Connection>> connections) {
      var counts = voters.stream().mapToInt(this::count).summaryStatistics();
      double surplus = count(own) - counts.getAverage();
      boolean uneven = count(own) - counts.getMin() > Math.max(2, counts.getAverage() / 8);
      if (counts.getMin() > bestFewest || !uneven) {
        bestFewest = counts.getMin();
        futileMoves = 0;
      }
      if (!uneven || surplus < 1 || futileMoves >= MAX_FUTILE_MOVES) {
        before.clear();
        return 0;
      }

      var candidates = new ArrayList<Connection>(connections.get());
      candidates.removeIf(connection -> connection.isStreaming() != withStreams);
      int moved =
          move(candidates, (int) Math.min(MAX_MOVES, Math.ceil(surplus * PACE * voters.size())));
      futileMoves += moved;
      return moved;
    }

    private int move(List<Connection> candidates, int most) {
      var hosts =
          candidates.stream()
              .map(Connection::host)
              .collect(ImmutableMultiset.toImmutableMultiset());
      before.forEach(
          (host, count) ->
              returns.setCount(host, hosts.count(host) < count ? 0 : returns.count(host) + 1));
      before.clear();
      returns.retainAll(hosts.elementSet());

      candidates.removeIf(connection -> returns.count(connection.host()) >= MAX_RETURNS);
      Collections.shuffle(candidates, random);
      candidates.sort(Comparator.comparingInt(connection -> returns.count(connection.host())));
      int moved = 0;
      for (var connection : candidates.subList(0, Math.min(candidates.size(), MAX_TRIES))) {
        if (moved < most && connection.tryMove()) {
          before.put(connection.host(), hosts.count(connection.host()));
          moved++;
        }
      }
      return moved;
    }
  }
}
