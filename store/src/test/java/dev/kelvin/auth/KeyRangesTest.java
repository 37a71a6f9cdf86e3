package dev.kelvin.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.authpb.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  private static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static KeyRanges ranges(String... keysAndEnds) {
    var permissions = new ArrayList<Permission>();
    for (int i = 0; i < keysAndEnds.length; i += 2) {
      permissions.add(Users.permission(Permission.Type.READ, keysAndEnds[i], keysAndEnds[i + 1]));
    }
    return KeyRanges.of(permissions);
  }

  @Test
  void neighboursPermitARequestForBoth() {
    var ranges = ranges("b", "c", "a", "b", "d", "", "d\0", "e");
    assertTrue(ranges.contains(bytes("a"), bytes("c")));
    assertTrue(ranges.contains(bytes("d"), bytes("e")));
    assertFalse(ranges.contains(bytes("a"), bytes("d")));
    assertFalse(ranges.contains(bytes("c")));
    assertFalse(ranges.contains(bytes("b"), OPEN));
    assertEquals(bytes("c"), ranges.endAfter(bytes("ab")));
  }

  @Test
  void aRangeCanHaveNoEnd() {
    var ranges = ranges("x", "\0");
    assertTrue(ranges.contains(bytes("x"), OPEN));
    assertTrue(ranges.contains(bytes("y"), bytes("z")));
    assertFalse(ranges.contains(bytes(""), OPEN));
    assertNull(ranges.endAfter(bytes("x")));
    assertTrue(KeyRanges.ALL.contains(OPEN, OPEN));
    assertTrue(KeyRanges.ALL.contains(bytes(""), OPEN));
    assertSame(KeyRanges.ALL, ranges("\0", "x", "x", "\0"));
    assertFalse(KeyRanges.NONE.contains(bytes("x")));
  }

  /**
   * Whether a key is permitted changes only where a permission begins or ends. So a request is
   * permitted if its first key and all such places in it are.
   */
  @Test
  void agreesWithTheSinglePermissions() {
    var random = new Random(7);
    int permitted = 0;
    for (int i = 0; i < 50_000; i++) {
      var permissions = new ArrayList<Permission>();
      for (int n = random.nextInt(6); n > 0; n--) {
        var key = key(random, 1);
        var end = end(random);
        boolean valid = end.isEmpty() || end.equals(OPEN) || ORDER.compare(key, end) < 0;
        permissions.add(
            Permission.newBuilder()
                .setKey(key)
                .setRangeEnd(valid ? end : ByteString.EMPTY)
                .build());
      }
      var key = key(random, 0);
      var end = end(random);
      boolean expected = permits(permissions, key, end);
      assertEquals(
          expected,
          KeyRanges.of(permissions).contains(key, end),
          () -> permissions + " and a request for " + key + " to " + end);
      permitted += expected ? 1 : 0;
    }
    assertTrue(permitted > 2000, "some requests are permitted: " + permitted);
  }

  private static boolean permits(List<Permission> permissions, ByteString key, ByteString end) {
    var first = key.isEmpty() ? OPEN : key;
    var places = new ArrayList<>(List.of(first));
    for (var permission : permissions) {
      places.add(permission.getKey());
      places.add(endOf(permission));
    }
    return places.stream()
        .filter(
            place ->
                place.equals(first)
                    || !end.isEmpty()
                        && ORDER.compare(first, place) < 0
                        && (end.equals(OPEN) || ORDER.compare(place, end) < 0))
        .allMatch(place -> permissions.stream().anyMatch(each -> covers(each, place)));
  }

  private static boolean covers(Permission permission, ByteString key) {
    return ORDER.compare(permission.getKey(), key) <= 0
        && (permission.getRangeEnd().equals(OPEN) || ORDER.compare(key, endOf(permission)) < 0);
  }

  /** Returns the first key after a permission; has no meaning if it has no end. */
  private static ByteString endOf(Permission permission) {
    return permission.getRangeEnd().isEmpty()
        ? permission.getKey().concat(OPEN)
        : permission.getRangeEnd();
  }

  private static ByteString end(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> ByteString.EMPTY;
      case 1 -> OPEN;
      default -> key(random, 1);
    };
  }

  /** Draws a short key of few different bytes, so that keys often meet. */
  private static ByteString key(Random random, int least) {
    var key = new byte[least + random.nextInt(3 - least)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(4) - 1);
    }
    return ByteString.copyFrom(key);
  }
}
