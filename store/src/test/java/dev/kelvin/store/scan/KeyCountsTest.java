package dev.kelvin.store.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCountsTest {
  private static List<ByteString> keys(String... keys) {
    return List.of(keys).stream().map(ByteString::copyFromUtf8).toList();
  }

  @Test
  void changesDuringACountAreCountedOnce() {
    var counts = new KeyCounts(4);
    assertNull(counts.view());
    assertTrue(counts.due(), "somebody has asked");
    counts.begin(5);
    counts.changed(keys("e", "f"), keys(), 6);
    counts.changed(keys(), keys("b"), 7);
    counts.counted(List.of(new byte[0], new byte[] {'d'}), List.of(4, 1), null);
    var view = counts.view();
    assertEquals(7, view.revision());
    assertEquals(3, view.sum(0, 1));
    assertEquals(3, view.sum(1, 2));
    counts.changed(keys("g"), keys(), 8);
    assertEquals(3, view.sum(1, 2), "whoever has a view reads on");
    assertEquals(4, counts.view().sum(1, 2));
  }

  @Test
  void aChangeBetweenTwoPiecesIsCountedOnce() {
    var counts = new KeyCounts(4);
    assertNull(counts.view());
    assertArrayEquals(new byte[0], counts.begin(5));
    counts.changed(keys("b", "x"), keys(), 6);
    counts.counted(List.of(new byte[0]), List.of(4), new byte[] {'m'});
    assertNull(counts.view(), "keys from m on are not counted");
    assertTrue(counts.due());
    counts.changed(keys("y"), keys("c"), 7);
    assertArrayEquals(new byte[] {'m'}, counts.begin(7));
    counts.changed(keys("d", "e", "z"), keys(), 8);
    // At revision 7, the second piece has x, y and one more.
    counts.counted(List.of(new byte[] {'m'}), List.of(3), null);
    assertFalse(counts.due());
    var view = counts.view();
    assertEquals(8, view.revision());
    assertEquals(4 + 1 - 1 + 2, view.sum(0, 1));
    assertEquals(3 + 1, view.sum(1, 2));
  }

  @Test
  void aCountDuringWhichTooManyLongKeysChangeIsDropped() {
    var counts = new KeyCounts(4);
    assertNull(counts.view());
    counts.begin(5);
    for (int i = 0; i < 40; i++) {
      counts.changed(keys("k".repeat(1 << 20)), keys(), 6 + i);
    }
    counts.counted(List.of(new byte[0]), List.of(3), null);
    assertFalse(counts.due(), "nobody has asked since");
    assertNull(counts.view());
    assertTrue(counts.due(), "somebody has asked again");
  }

  @Test
  void longFirstKeysTakeLimitedMemory() {
    var counts = new KeyCounts(4);
    var firsts = new ArrayList<>(List.of(new byte[0]));
    for (int i = 10; i < 40; i++) {
      firsts.add(("k" + i + "x".repeat(1 << 20)).getBytes(UTF_8));
    }
    firsts.add(new byte[] {'l'});
    counts.begin(5);
    counts.counted(firsts, Collections.nCopies(32, 4), null);
    var view = counts.view();
    assertEquals(1 + 8 + 1, view.blocks());
    assertEquals(31 * 4, view.sum(0, view.block(new byte[] {'l'})));
    counts.changed(keys("k39"), keys(), 6);
    counts.split(keys("k39"), (_, _) -> fail("there is no room for another first key"));

    var second = ByteString.copyFrom(firsts.get(1));
    counts.changed(keys(), Collections.nCopies(4, second), 7);
    counts.split(keys("k39"), (_, _) -> firsts.get(9));
    view = counts.view();
    assertEquals(8, view.block(firsts.get(9)), "an empty block has made room");
  }

  @Test
  void aLargeWriteMakesACountThatIsUnderWayWorthless() {
    var counts = new KeyCounts(4);
    counts.begin(5);
    counts.forget();
    counts.counted(List.of(new byte[0]), List.of(3), null);
    assertNull(counts.view());
  }
}
