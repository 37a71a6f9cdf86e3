package dev.kelvin.app.options;

import java.util.Arrays;
import java.util.Locale;

/** The format of log lines. */
public enum LogFormat {
  TEXT,
  JSON,
  /** JSON with the field names of etcd's log. */
  ETCD;

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  static LogFormat parse(String text) {
    return Arrays.stream(values())
        .filter(format -> format.name().toLowerCase(Locale.ROOT).equals(text))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("must be text, json or etcd"));
  }
}
