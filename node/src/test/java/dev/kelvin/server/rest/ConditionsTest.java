package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.Compare.CompareResult;
import dev.kelvin.proto.etcdserverpb.Compare.CompareTarget;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConditionsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private static Compare mod(CompareResult result, long revision) {
    return Compare.newBuilder()
        .setKey(KEY)
        .setTarget(CompareTarget.MOD)
        .setResult(result)
        .setModRevision(revision)
        .build();
  }

  @Test
  void aWriteComparesModificationRevisions() {
    assertEquals(List.of(mod(CompareResult.EQUAL, 5)), new Conditions("\"5\"", null).compares(KEY));
    assertEquals(List.of(mod(CompareResult.GREATER, 0)), new Conditions("*", null).compares(KEY));
    assertEquals(List.of(mod(CompareResult.EQUAL, 0)), new Conditions(null, "*").compares(KEY));
    assertEquals(
        List.of(mod(CompareResult.NOT_EQUAL, 5)), new Conditions(null, " \"5\" ").compares(KEY));
    assertEquals(
        List.of(mod(CompareResult.GREATER, 0), mod(CompareResult.NOT_EQUAL, 5)),
        new Conditions("*", "\"5\"").compares(KEY));
    assertTrue(new Conditions(null, null).none());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"0\"", "\"abc\"", "\"-1\"", "\"\"", "\"99999999999999999999\""})
  void aTagThatIsNoneOfOursMatchesNoVersionAndNoMissingKey(String tag) {
    assertEquals(List.of(mod(CompareResult.EQUAL, -1)), new Conditions(tag, null).compares(KEY));
    assertTrue(new Conditions(tag, null).missed(0));
    assertFalse(new Conditions(null, tag).has(5, false));
  }

  @Test
  void ofSeveralTagsOneIsEnough() {
    var conditions = new Conditions(",\"5\", W/\"6\" ,, \"7-json\",\"a,b\",", "\"8\", W/\"9\"");
    assertEquals(
        List.of(mod(CompareResult.NOT_EQUAL, 8), mod(CompareResult.NOT_EQUAL, 9)),
        conditions.compares(KEY));
    assertEquals(
        List.of(
            mod(CompareResult.NOT_EQUAL, 5),
            mod(CompareResult.NOT_EQUAL, 7),
            mod(CompareResult.NOT_EQUAL, -1)),
        conditions.misses(KEY));
    assertEquals(List.of(), new Conditions("\"5\"", "\"6\", \"7\"").misses(KEY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "\"5\", 6", "W/\"5\"", "\"5", "", ",", "\"5\" \"6\"", "*, \"5\""})
  void aWriteTakesStrongTagsInQuotes(String match) {
    var refused =
        assertThrows(
            ProblemException.class, () -> new Conditions(match, null).compares(KEY), match);
    assertEquals(400, refused.problem().status());
  }

  @Test
  void ifNoneMatchMatchesAVersionThatATagNames() {
    var conditions = new Conditions(null, "\"4\", W/\"5\"");
    assertTrue(conditions.has(5, false));
    assertTrue(conditions.has(4, false));
    assertFalse(conditions.has(6, false));
    assertFalse(conditions.has(4, true));
    assertTrue(new Conditions(null, "\"4-json\"").has(4, true));
    assertTrue(new Conditions(null, "*").has(6, true));
    assertFalse(new Conditions(null, null).has(6, false));
  }

  @Test
  void ifMatchFailsForAVersionThatNoTagNames() {
    assertTrue(new Conditions("\"4\"", null).missed(5));
    assertTrue(new Conditions("*", null).missed(0));
    assertFalse(new Conditions("*", null).missed(5));
    assertFalse(new Conditions("\"4\", \"5\"", null).missed(5));
    assertFalse(new Conditions("\"5-json\"", null).missed(5));
    assertTrue(new Conditions("\"4\", W/\"5\"", null).missed(5));
    assertTrue(new Conditions("W/\"5\"", null).missed(5));
    assertFalse(new Conditions(null, null).missed(0));
  }
}
