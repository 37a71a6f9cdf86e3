package dev.kelvin.datadir;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Creates unique IDs for incarnations, members and clusters. */
public final class Ids {
  private Ids() {}

  /** Returns a random number other than 0. */
  public static long random() {
    var random = new SecureRandom();
    long id;
    do {
      id = random.nextLong();
    } while (id == 0);
    return id;
  }

  /** Returns 256 random bits, in hexadecimal. */
  public static String secret() {
    var bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
