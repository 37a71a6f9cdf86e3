package dev.kelvin.commandline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Version of this build. */
public final class Version {
  private static final Properties BUILD = read();

  public static final String KELVIN = BUILD.getProperty("version");

  /** Empty if the build did not know it. */
  public static final String COMMIT = BUILD.getProperty("commit");

  private Version() {}

  /** The version of this build with its commit, for people. */
  public static String describe() {
    return describe(KELVIN, COMMIT);
  }

  public static String describe(String version, String commit) {
    return commit.isEmpty() ? version : version + " (commit " + commit + ")";
  }

  private static Properties read() {
    var properties = new Properties();
    try (var in = Version.class.getResourceAsStream("version.properties")) {
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties;
  }
}
