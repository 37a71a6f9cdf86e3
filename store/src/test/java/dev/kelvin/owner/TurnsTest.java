package dev.kelvin.owner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private long nowNanos;
  private final Ledger ledger = new Ledger(() -> nowNanos);
  private final List<String> started = new ArrayList<>();

  private Usage usage(String name) {
    return ledger.open(new Owner(Owner.Kind.USER, name));
  }

  @Test
  void ownersThatKeepAskingGetTheSameWorkWhateverTheSizeOfTheirJobs() {
    var turns = new Turns(() -> 1, most -> most);
    var running = new ArrayDeque<Runnable>();
    for (var owner : Map.of("large", 10_000_000L, "small", 100_000L).entrySet()) {
      var usage = usage(owner.getKey());
      var lane = turns.lane(usage);
      Runnable end =
          () -> {
            nowNanos += owner.getValue();
            usage.charge(owner.getValue());
            lane.release(1);
          };
      IntStream.range(0, 30_000).forEach(_ -> lane.add(1, _ -> running.add(end)));
    }

    while (nowNanos < 4e9) {
      running.remove().run();
    }

    assertEquals(2e9, (double) usage("large").workNanos(), 5e7);
    assertEquals(2e9, (double) usage("small").workNanos(), 5e7);
  }

  @Test
  void theWorkOfLongAgoIsNotHeldAgainstAnOwner() {
    usage("earlier").charge(TimeUnit.SECONDS.toNanos(100));
    nowNanos += TimeUnit.SECONDS.toNanos(100);
    double whileBusy = usage("earlier").rank();
    assertTrue(whileBusy > usage("later").rank());

    nowNanos += TimeUnit.SECONDS.toNanos(60);
    usage("later").charge(TimeUnit.MILLISECONDS.toNanos(10));

    assertEquals(whileBusy, usage("earlier").rank(), 1);
    assertTrue(usage("earlier").rank() < usage("later").rank());
  }

  @Test
  void anOwnerThatIsAloneGetsAllAndASecondOneDoesNotWaitForIt() {
    var turns = new Turns(() -> 4, most -> most + 3);
    var flood = turns.lane(usage("flood"));
    var calm = turns.lane(usage("calm"));
    usage("calm").charge(1000);

    IntStream.range(0, 9).forEach(_ -> flood.add(1, _ -> started.add("flood")));
    IntStream.range(0, 9).forEach(_ -> calm.add(1, _ -> started.add("calm")));

    assertEquals(List.of("flood", "flood", "flood", "flood", "calm", "calm"), started);
  }

  @Test
  void jobsThatAreLargerThanTheCapacityLeaveRoomForSmallOnes() {
    var turns = new Turns(() -> 100, most -> most * 5 / 2);
    for (var name : List.of("a", "b", "c")) {
      turns.lane(usage(name)).add(1_000_000, _ -> started.add(name));
    }

    turns.lane(usage("calm")).add(1, _ -> started.add("calm"));

    assertEquals(List.of("a", "b", "calm"), started);
  }
}
