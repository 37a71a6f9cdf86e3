package dev.kelvin.backup.command;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import dev.kelvin.auth.AuthState;
import dev.kelvin.backup.repository.Codec;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.storage.DirectoryTarget;
import dev.kelvin.backup.storage.S3Settings;
import dev.kelvin.backup.storage.S3Target;
import dev.kelvin.backup.storage.Target;
import dev.kelvin.backup.writer.Policy;
import dev.kelvin.backup.writer.Schedule;
import dev.kelvin.cli.command.BackupCommands;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Credentials;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.sizing.Units;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads the options of the commands. A wrong one causes a {@link UsageException}. */
@NullMarked
record Options(Given given, Map<String, String> environment) {
  private static final Pattern S3_URL =
      Pattern.compile("s3://([\\w.-]{3,255})((?:/(?!\\.\\.?(?:/|$))[^/?#]+)*)/?");

  Options {
    given.refuseRepeatedOptions();
  }

  /** Whether a flag is on, or else its variable is {@code true}. */
  boolean flag(String option, String variable) {
    return given.has(option) ? given.flag(option) : "true".equals(environment.get(variable));
  }

  /** The value of an option, or else of the first of the variables that is set. */
  Optional<String> text(String option, String... variables) {
    if (!given.has(option)) {
      return Stream.of(variables)
          .map(name -> environment.getOrDefault(name, ""))
          .filter(value -> !value.isEmpty())
          .findFirst();
    }
    if (given.text(option).isEmpty()) {
      throw new UsageException(option + ": must not be empty");
    }
    return Optional.of(given.text(option));
  }

  /** Refuses options that would have no effect. */
  void refuse(Stream<String> options, String needed) {
    options
        .filter(given::has)
        .findFirst()
        .ifPresent(
            option -> {
              throw new UsageException(option + " needs " + needed);
            });
  }

  Target target() throws IOException {
    var url = given.parameter(0);
    if (url.startsWith("file:///")) {
      refuse(BackupCommands.S3.stream().map(Option::name), "a target s3://BUCKET/PREFIX");
    }
    return target(url, "");
  }

  /** Uses the endpoint of the options if the given one is empty. */
  Target target(String url, String otherEndpoint) throws IOException {
    if (url.startsWith("file:///")) {
      return new DirectoryTarget(Path.of(url.substring("file://".length())));
    }
    var s3 = S3_URL.matcher(url);
    if (!s3.matches()) {
      // The text is not repeated, because some put credentials into it.
      throw new UsageException(
          "TARGET must be s3://BUCKET/PREFIX, or file:///DIRECTORY with three slashes");
    }
    var endpoint =
        Optional.of(otherEndpoint)
            .filter(text -> !text.isEmpty())
            .or(() -> text("--s3-endpoint", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"))
            .map(Options::endpoint);
    var settings =
        new S3Settings(
            endpoint,
            text("--s3-region", "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> endpoint.map(_ -> "us-east-1")),
            given.has("--s3-path-style") ? given.flag("--s3-path-style") : endpoint.isPresent(),
            text("--s3-cacert", "AWS_CA_BUNDLE").map(Path::of));
    return new S3Target(s3.group(1), (s3.group(2) + "/").substring(1), settings);
  }

  private static URI endpoint(String text) {
    try {
      var uri = new URI(text);
      if (text.matches("https?://.*") && uri.getHost() != null && uri.getUserInfo() == null) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // The exception below reports it.
    }
    throw new UsageException("--s3-endpoint: must be https://HOST[:PORT] or http://HOST[:PORT]");
  }

  /** The password with which the command logs in, if it does so as root. */
  static Optional<String> rootPassword(Session session) {
    return session
        .credentials()
        .filter(user -> user.name().equals(AuthState.ROOT))
        .map(Credentials::password);
  }

  Codec codec() throws IOException {
    return new Codec(text("--identity").map(Path::of));
  }

  /** Those of the options that a target remembers. */
  TargetSettings settings() {
    return new TargetSettings(
        given.has("--recipient") ? recipients() : null,
        given.has("--retention") ? Math.max(1, retention().toMillis()) : null);
  }

  private List<String> recipients() {
    // An empty value is an invalid key. It must not switch the encryption off.
    var keys =
        given.values("--recipient").stream()
            .flatMap(Splitter.on(',').trimResults()::splitToStream)
            .toList();
    if (keys.equals(List.of("none"))) {
      return List.of();
    }
    if (!keys.stream().allMatch(Codec::isPublicKey)) {
      // The text is not repeated, because it could be a secret key.
      throw new UsageException(
          "--recipient: must be a public key from age-keygen, which begins with age1, or else none");
    }
    return keys;
  }

  Path workParent() {
    var parent = Path.of(text("--work-dir", "TMPDIR").orElse(System.getProperty("java.io.tmpdir")));
    if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
      throw new UsageException(
          "--work-dir: must be a writable directory, and " + parent + " is none");
    }
    return parent;
  }

  private Duration retention() {
    var text = given.text("--retention");
    return Units.duration(text)
        .filter(Duration::isPositive)
        .orElseThrow(
            () ->
                new UsageException(
                    "--retention: must be a duration as 7d or 36h, got \"" + text + "\""));
  }

  Policy policy() {
    var tests = Optional.of(given.text("--test-schedule")).filter(text -> !text.equals("never"));
    return new Policy(
        new Schedule("--schedule", given.text("--schedule"), zone()),
        tests.map(text -> new Schedule("--test-schedule", text, zone())),
        settings(),
        given.flag("--continuous"));
  }

  private ZoneId zone() {
    var text = given.text("--time-zone");
    try {
      return ZoneId.of(text);
    } catch (DateTimeException e) {
      throw new UsageException(
          "--time-zone: must be a name as Europe/Berlin or UTC, got \"" + text + "\"");
    }
  }

  Optional<HostAndPort> listenAddress() {
    return text("--listen")
        .map(
            text -> {
              try {
                var address = HostAndPort.fromString(text);
                if (address.hasPort() && !address.getHost().isEmpty()) {
                  return address;
                }
              } catch (IllegalArgumentException e) {
                // The exception below reports it.
              }
              throw new UsageException(
                  "--listen: must be HOST:PORT as 127.0.0.1:2382, got \"" + text + "\"");
            });
  }
}
