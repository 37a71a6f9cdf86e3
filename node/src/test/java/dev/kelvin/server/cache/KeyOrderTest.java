package dev.kelvin.server.cache;

import static dev.kelvin.server.cache.Bytes.found;
import static dev.kelvin.server.cache.Bytes.get;
import static dev.kelvin.server.cache.Bytes.join;
import static dev.kelvin.server.cache.Bytes.set;
import static dev.kelvin.server.cache.Bytes.status;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.replica.Replica.Failure;
import org.junit.jupiter.api.Test;

/** Pipelines of reads of one key that overtake each other while another client writes the key. */
class KeyOrderTest {
  private static final long MEMORY = 3 << 20;

  /** The first request reads last, after the key has got the value "new". */
  private static void overtake(Line line, byte[] first, byte[] later) {
    line.replica.holdBack = true;
    line.send(first);
    line.replica.holdBack = false;
    line.send(later).store("k", "new");
    line.replica.release();
  }

  @Test
  void aLaterReadDoesNotShowAnOlderValue() {
    try (var line = Line.cache(MEMORY).store("k", "old")) {
      overtake(line, get("k"), get("k"));
      assertArrayEquals(join(found("new"), found("new")), line.answers());
      assertEquals(0, line.budget.bytes());
    }
  }

  @Test
  void aLaterJsonReadDoesNotMissAKeyThatAnEarlierOneHasFound() {
    try (var line = Line.json(MEMORY)) {
      var get = "{\"op\":\"get\",\"key\":\"k\"}\n".getBytes(UTF_8);
      overtake(line, get, get);
      assertEquals(2, line.text().lines().filter(answer -> answer.contains("new")).count());
    }
  }

  @Test
  void aRepeatedReadDoesNotSeeTheWriteThatWasSentAfterIt() {
    try (var line = Line.cache(MEMORY).store("k", "old")) {
      overtake(line, get("k"), join(get("k"), set("k", "own", 0), get("k")));
      assertArrayEquals(join(found("new"), found("new"), status(1), found("own")), line.answers());
    }
  }

  @Test
  void staleReadsAreRepeatedTogether() {
    try (var line = Line.cache(MEMORY).store("k", "old")) {
      overtake(line, get("k"), join(nCopies(10, get("k"))));
      line.replica.holdBack = true;
      assertArrayEquals(found("new"), line.answers());
      line.replica.release();
      assertArrayEquals(join(nCopies(10, found("new"))), line.answers());
    }
  }

  @Test
  void staleReadsOfDifferentKeysAreRepeatedTogether() {
    try (var line = Line.cache(MEMORY).store("k", "old").store("other", "same")) {
      var gets = join(get("k"), get("other"));
      var values = join(found("new"), found("same"));
      overtake(line, gets, gets);
      line.replica.holdBack = true;
      assertArrayEquals(values, line.answers());
      line.replica.release();
      assertArrayEquals(values, line.answers());
    }
  }

  @Test
  void aRepeatedReadThatFailsSendsNoValue() {
    try (var line = Line.cache(MEMORY).store("k", "old")) {
      overtake(line, get("k"), get("k"));
      line.replica.holdBack = true;
      assertArrayEquals(found("new"), line.answers());
      line.replica.failure = Failure.NO_LEADER;
      line.replica.release();
      assertArrayEquals(status(2), line.answers());
      assertEquals(0, line.budget.bytes());
    }
  }

  @Test
  void readsOfOtherKeysAreNotRepeated() {
    try (var line = Line.cache(MEMORY).store("other", "old")) {
      overtake(line, get("k"), join(get("other"), get("other")));
      assertArrayEquals(join(found("new"), found("old"), found("old")), line.answers());
      assertEquals(3, line.replica.barriers);
    }
  }
}
