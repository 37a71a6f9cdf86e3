package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.report.ConnectionCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that spread a crowd of clients, whose next member is chosen in different ways. */
@NullMarked
class SpreadingTest {
  /** Five minutes, less the time for which members wait after a restart. */
  private static final int ROUNDS = 54;

  private final Random random = new Random(1);
  private final List<Client> clients = new ArrayList<>();
  private final List<Spreading> members = new ArrayList<>();
  private long nowMillis;

  private final class Client implements Spreading.Connection {
    private final String host;
    private final boolean streaming;
    private final IntSupplier nextMember;
    private int member;
    private int moves;

    Client(String host, int member, boolean streaming, IntSupplier nextMember) {
      this.host = host;
      this.member = member;
      this.streaming = streaming;
      this.nextMember = nextMember;
      clients.add(this);
    }

    @Override
    public String host() {
      return host;
    }

    @Override
    public boolean isStreaming() {
      return streaming;
    }

    @Override
    public boolean tryMove() {
      member = nextMember.getAsInt();
      moves++;
      return true;
    }
  }

  private List<Client> of(int member) {
    return clients.stream().filter(client -> client.member == member).toList();
  }

  private List<ConnectionCounts> counts() {
    return IntStream.range(0, members.size())
        .mapToObj(this::of)
        .map(
            own ->
                ConnectionCounts.newBuilder()
                    .setAll(own.size())
                    .setStreaming((int) own.stream().filter(Client::isStreaming).count())
                    .build())
        .toList();
  }

  private void start(int voters) {
    IntStream.range(0, voters).forEach(_ -> members.add(new Spreading(random)));
  }

  /** Returns the number of moves. */
  private int run(int rounds) {
    int moves = 0;
    for (int round = 0; round < rounds; round++) {
      nowMillis += Spreading.PERIOD_MILLIS;
      var counts = counts();
      for (int i = 0; i < members.size(); i++) {
        var own = of(i);
        moves += members.get(i).step(counts.get(i), counts, () -> own, 1, nowMillis);
      }
    }
    return moves;
  }

  private void assertEven(ToIntFunction<ConnectionCounts> count) {
    var all = counts().stream().mapToInt(count).summaryStatistics();
    assertTrue(
        all.getMin() >= 0.8 * all.getAverage() && all.getMax() <= 1.2 * all.getAverage(),
        all::toString);
  }

  @ParameterizedTest
  @CsvSource({"3, 50, 50", "3, 300, 1", "3, 10000, 2000", "5, 300, 300", "7, 2000, 40"})
  void anEmptyMemberGetsItsShareInFiveMinutesAndThenNothingMoves(int voters, int size, int hosts) {
    start(voters);
    for (int i = 0; i < size; i++) {
      new Client(
          "host" + i % hosts,
          1 + random.nextInt(voters - 1),
          i % 4 > 0,
          () -> random.nextInt(voters));
    }

    run(ROUNDS);

    assertEven(ConnectionCounts::getAll);
    assertEven(ConnectionCounts::getStreaming);
    run(ROUNDS);
    assertEquals(0, run(ROUNDS));
  }

  @Test
  void clientsWithOneEndpointAreSoonLeftAloneWhileOthersMove() {
    start(3);
    var pinned = new Client("pinned", 1, true, () -> 1);
    IntStream.range(0, 9).forEach(i -> new Client("pinned", 1, true, () -> 1));
    IntStream.range(0, 20).forEach(i -> new Client("host" + i, 1, true, () -> random.nextInt(3)));

    run(ROUNDS);

    assertTrue(counts().getFirst().getAll() >= 7, counts()::toString);
    assertTrue(pinned.moves <= 4, pinned.moves + " moves");
    assertEquals(0, run(ROUNDS));
  }

  @Test
  void membersGiveUpIfNoClientWantsTheZoneOfTheEmptyOne() {
    start(3);
    IntStream.range(0, 300)
        .forEach(i -> new Client("host" + i, i % 2, true, () -> random.nextInt(2)));

    assertTrue(run(ROUNDS) < 150);
    assertEquals(0, run(ROUNDS));
  }
}
