package dev.kelvin.amnesia;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.raft.TermHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionTest {
  private static final TermHistory EARLY = TermHistory.endingAt(1, 1);
  private static final TermHistory LATE =
      new TermHistory(List.of(new TermHistory.Term(1, 1, 0), new TermHistory.Term(9, 2, 22)));

  /** One member's end of a session. */
  private static final class End {
    private final Session session;
    private TermHistory terms = EARLY;
    private long reports;

    private End(long nonce) {
      session = new Session(0, nonce);
    }

    private void tell(End other) {
      var report = session.nextReport(terms, Session.hash(terms)).setNumber(++reports).build();
      if (other.session.take(report) && other.session.isEchoed()) {
        other.session.open();
      }
    }
  }

  private static void talk(End one, End other) {
    for (int round = 0; round < 4; round++) {
      one.tell(other);
      other.tell(one);
    }
  }

  @Test
  void aMessageCountsOnlyWithTheTermsThatWereReported() {
    var one = new End(10);
    var other = new End(20);
    assertFalse(other.session.admits(one.session.stamp()));
    talk(one, other);
    long before = one.session.stamp();
    assertTrue(other.session.admits(before));

    one.terms = LATE;
    one.tell(other);
    assertFalse(other.session.admits(before));
    assertTrue(other.session.admits(one.session.stamp()));
    assertEquals(9, other.session.fork(EARLY));
  }

  @Test
  void itOpensAgainWithAMachineThatWentBackWithItsMemory() {
    var restored = new End(10);
    talk(restored, new End(20));
    var original = new End(10);
    var other = new End(20);
    talk(original, other);
    original.terms = LATE;
    other.terms = LATE;
    talk(original, other);

    other.session.renew(30);
    talk(restored, other);
    assertTrue(other.session.admits(restored.session.stamp()));
    assertTrue(restored.session.admits(other.session.stamp()));
  }
}
