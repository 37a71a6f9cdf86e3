package dev.kelvin.amnesia;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.proto.amnesia.WitnessRecord;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WitnessTest {
  private static final Watermark EARLY = state(0, 10);
  private static final Watermark LATE = state(7, 20);

  private final Random random = new Random(1);
  private WitnessRecord stored = WitnessRecord.getDefaultInstance();
  private long now;

  private static Watermark state(long vote, long index) {
    return Watermark.newBuilder()
        .setTerm(3)
        .setVote(vote)
        .setEntryIndex(index)
        .setEntryTerm(2)
        .build();
  }

  private Witness start(Watermark found) {
    var witness = new Witness(stored, found, 100, random);
    assertEquals(Optional.empty(), witness.own(found), "nothing is told before it is saved");
    save(witness, found);
    return witness;
  }

  private void save(Witness witness, Watermark durable) {
    now += 1000;
    stored = witness.due(now, durable).orElseThrow();
    witness.saved(true);
  }

  @Test
  void aStartThatFindsLessThanWasSeenIsContradicted() {
    var seen = start(EARLY).own(LATE).orElseThrow();
    var copy = stored;
    assertFalse(start(LATE).contradicts(seen, LATE));
    for (var found : new Watermark[] {state(0, 20), state(7, 19)}) {
      stored = copy;
      assertTrue(start(found).contradicts(seen, found));
    }
  }

  @Test
  void restartsAndCatchingUpHideNothing() {
    start(EARLY);
    var copy = stored;
    var seen = start(EARLY).own(EARLY).orElseThrow();
    stored = copy;
    start(EARLY);
    assertTrue(start(LATE).contradicts(seen, LATE));
  }

  @Test
  void anIdleMemberOutdatesItsCopy() {
    var idle = start(EARLY);
    var copy = stored;
    save(idle, EARLY);
    stored = copy;
    assertTrue(start(EARLY).contradicts(idle.own(EARLY).orElseThrow(), EARLY));
  }

  @Test
  void aMachineThatIsSetBackWithItsMemoryIsContradicted() {
    var witness = start(EARLY);
    assertTrue(witness.contradicts(witness.own(LATE).orElseThrow(), EARLY));
  }

  @Test
  void anAbstentionOutlastsRestartsAndEndsForAllWitnesses() {
    var seen = start(EARLY).own(LATE).orElseThrow();
    var told = start(EARLY);
    told.abstain(Abstention.Cause.WENT_BACK, 2);
    save(told, EARLY);

    var restarted = start(EARLY);
    restarted.readmit();
    assertTrue(restarted.abstention().isPresent(), "until that is durable");
    save(restarted, LATE);
    assertEquals(Optional.empty(), restarted.abstention());
    assertFalse(start(LATE).contradicts(seen, LATE));
  }

  @Test
  void itsOwnRecordShowsAShorterLog() {
    start(LATE);
    assertEquals(
        Abstention.Cause.LOG_SHORTENED, start(state(7, 19)).abstention().orElseThrow().getCause());
  }
}
