package dev.kelvin.app.options;

import dev.kelvin.config.GuardSettings;
import dev.kelvin.error.FileErrors;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.JwtSettings;
import dev.kelvin.login.LoginSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Parses the options for logins, which mean the same as in etcd. */
public final class LoginOptionParser {
  private static final Duration MIN_TTL = Duration.ofSeconds(1);

  /** One year. */
  private static final Duration MAX_TTL = Duration.ofHours(8760);

  private static final List<String> KEYS = List.of("sign-method", "pub-key", "priv-key", "ttl");

  private LoginOptionParser() {}

  static LoginSettings parse(OptionParser options) {
    return new LoginSettings(
        options.get(ServerOption.AUTH_TOKEN, LoginOptionParser::jwt),
        options.get(ServerOption.AUTH_TOKEN_TTL, LoginOptionParser::ttl),
        options.get(ServerOption.BCRYPT_COST, LoginOptionParser::cost));
  }

  /** Returns null for simple tokens. */
  private static JwtSettings jwt(String text) {
    if (text.equals("simple")) {
      return null;
    }
    var parts = text.split(",", -1);
    if (!parts[0].equals("jwt")) {
      throw new IllegalArgumentException(
          "must be simple, or like jwt,sign-method=RS256,priv-key=FILE");
    }
    var given = new HashMap<String, String>();
    for (int i = 1; i < parts.length; i++) {
      var pair = parts[i].split("=", 2);
      if (pair.length < 2 || !KEYS.contains(pair[0]) || given.put(pair[0], pair[1]) != null) {
        throw new IllegalArgumentException(
            "after jwt, each of " + String.join(", ", KEYS) + " can be given once, as NAME=VALUE");
      }
    }
    var method = given.getOrDefault("sign-method", "");
    if (!JwtSettings.METHODS.contains(method)) {
      throw new IllegalArgumentException(
          "sign-method must be one of " + String.join(", ", JwtSettings.METHODS));
    }
    var publicKey = file(given, "pub-key");
    var privateKey = file(given, "priv-key");
    if (publicKey == null && privateKey == null) {
      throw new IllegalArgumentException("jwt needs priv-key=FILE, or pub-key=FILE to only check");
    }
    return new JwtSettings(method, publicKey, privateKey, ttl(given.getOrDefault("ttl", "5m")));
  }

  private static Path file(Map<String, String> given, String key) {
    return given.containsKey(key) ? OptionParser.path(given.get(key)) : null;
  }

  /** As in etcd, a number without a unit means seconds. */
  private static Duration ttl(String text) {
    var ttl = OptionParser.duration(text.matches("\\d{1,9}") ? text + "s" : text);
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException("the life of a token must be from 1s to 8760h");
    }
    return ttl;
  }

  /** The limits are those of bcrypt. */
  private static int cost(String text) {
    if (!text.matches("\\d{1,2}") || Integer.parseInt(text) < 4 || Integer.parseInt(text) > 31) {
      throw new IllegalArgumentException("must be a number from 4 to 31");
    }
    return Integer.parseInt(text);
  }

  static GuardSettings guards(OptionParser options, Exposure exposure) {
    boolean open = options.get(ServerOption.OPEN, OptionParser::bool);
    return new GuardSettings(
        rootPassword(options),
        exposure.clients(open),
        open,
        options.get(ServerOption.PEER_OPEN, OptionParser::bool),
        options.get(ServerOption.PEER_TOKEN_FILE, OptionParser::optionalPath));
  }

  /** As in Bitnami's image, the file takes precedence. No message repeats the password. */
  private static String rootPassword(OptionParser options) {
    boolean direct = options.get(ServerOption.ROOT_PASSWORD_FILE, String::isEmpty);
    var option = direct ? ServerOption.ROOT_PASSWORD : ServerOption.ROOT_PASSWORD_FILE;
    var password = options.get(option, text -> direct ? text : passwordIn(Path.of(text)));
    if (Authenticator.isTooLong(password)) {
      throw new OptionException(
          options.spelling(option) + ": the password must have at most 72 bytes");
    }
    return password;
  }

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  public static String passwordIn(Path file) {
    try {
      var lines = OptionSources.text(file).lines().filter(line -> !line.isBlank()).toList();
      if (lines.isEmpty()) {
        throw new IllegalArgumentException("must be a file with a password, and is empty");
      }
      var password = lines.getFirst();
      if (lines.size() > 1 || !password.equals(password.strip())) {
        throw new IllegalArgumentException(
            "must be a file with only the password: one line, without a space at either end");
      }
      return password;
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read it: " + FileErrors.reason(file, e), e);
    }
  }
}
