package dev.kelvin.store.scan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A gap that hides a key is a wrong answer. The scans here are some revisions behind the writes.
 */
class KeyGapsTest {
  private static final int KEYS = 40;

  private final KeyGaps gaps = new KeyGaps(1);

  private static byte[] row(int key) {
    return new byte[] {(byte) key};
  }

  @Test
  void noGapHidesAKey() {
    var random = new Random(1);
    var revisions = new ArrayList<>(List.of(new BitSet()));
    int empty = 0;
    for (int i = 0; i < 50_000; i++) {
      revisions.add(write(random, revisions.getLast(), revisions.size()));
      int revision = Math.max(0, revisions.size() - 1 - random.nextInt(10));
      var keys = revisions.get(revision);
      int from = random.nextInt(KEYS);
      int next = keys.nextSetBit(from);
      if (random.nextInt(4) == 0) {
        gaps.learn(row(from), row(next < 0 ? KEYS : next), revision);
        continue;
      }
      for (int key = 0; key < KEYS; key++) {
        if (isInGap(row(key), revision)) {
          assertFalse(keys.get(key), "key " + key + " at revision " + revision);
          empty++;
        }
      }
    }
    assertTrue(empty > 50_000, "keys in gaps: " + empty);
  }

  private BitSet write(Random random, BitSet before, long revision) {
    var keys = (BitSet) before.clone();
    int key = random.nextInt(KEYS);
    if (random.nextInt(4) > 0) {
      keys.clear(key);
    } else {
      keys.set(key);
      if (random.nextInt(50) == 0) {
        gaps.forget(revision);
      } else {
        gaps.created(row(key), revision);
      }
    }
    return keys;
  }

  private boolean isInGap(byte[] row, long revision) {
    return gaps.next(row, RowFormat.successor(row), revision) != null;
  }

  @Test
  void aScanTeachesNothingIfTheKeysCreatedSinceAreForgotten() {
    gaps.learn(row(0), row(1), 1);
    gaps.created(row(5), 2);
    gaps.created(new byte[1 << 20], 3);
    gaps.learn(row(4), row(9), 1);
    assertNull(gaps.next(row(4), row(9), 3));
  }

  @Test
  void gapsTakeBoundedMemory() {
    gaps.learn(row(1), row(9), 1);
    assertNotNull(gaps.next(row(1), row(9), 1));
    for (int i = 0; i < 100; i++) {
      var row = new byte[100_000];
      row[0] = 5;
      row[1] = (byte) i;
      gaps.created(row, 2 + i);
    }
    assertNull(gaps.next(row(1), row(9), 200));
  }
}
