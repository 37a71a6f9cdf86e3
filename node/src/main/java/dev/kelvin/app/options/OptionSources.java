package dev.kelvin.app.options;

import dev.kelvin.cli.session.SavedText;
import dev.kelvin.cli.session.Variables;
import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Collects the values of all options. The command line takes precedence over the environment, the
 * environment over the file, and the file over the default. Unknown names are refused, because
 * otherwise a misspelt limit would have no effect.
 */
public final class OptionSources {
  /**
   * Variables that Kubernetes sets in every container for a Service whose name begins with "kelvin"
   * or "etcd". They are not options of the node.
   */
  public static final Pattern SERVICE_LINK =
      Pattern.compile(
          "(?:KELVIN|ETCD)_(\\w+_)?(SERVICE_(HOST|PORT(_\\w+)?)|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

  /** Options of the JVM. The launcher script reads them, and the node does not. */
  private static final String JAVA_OPTIONS = "KELVIN_JAVA_OPTS";

  /** Variables of Bitnami's image of etcd. Without their effect, a store would stay open. */
  public static final Map<String, ServerOption> BITNAMI =
      Map.of(
          "ETCD_ROOT_PASSWORD",
          ServerOption.ROOT_PASSWORD,
          "ETCD_ROOT_PASSWORD_FILE",
          ServerOption.ROOT_PASSWORD_FILE);

  /** Begins variables that a release without their option ignores. */
  public static final String OPTIONAL = "OPTIONAL_";

  /** Path of the configuration file. */
  static final String CONFIG_VARIABLE = "KELVIN_CONFIG";

  private static final Pattern AROUND = Pattern.compile("^[\\s\u00a0]+|[\\s\u00a0]+$");

  /** A value in quotes, as in a script or in a file for {@code docker run --env-file}. */
  private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

  /** The beginning of a remark after a value, as other files have it. */
  private static final Pattern REMARK = Pattern.compile("[\\s\u00a0](#|;|//)|#\\s");

  /** The options whose values are paths. Every text is a valid one, but maybe another. */
  private static final Set<String> PATH_FORMS = Set.of("DIR", "FILE");

  private OptionSources() {}

  /** A value, and the name of the option as the value's source spells it, for messages. */
  public record Value(String text, String spelling) {
    /**
     * @param parser throws an {@link IllegalArgumentException} with a message for the user
     * @throws OptionException if the parser refuses the text
     */
    public <T> T parse(Function<String, T> parser) {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new OptionException(spelling + ": " + e.getMessage() + ", got \"" + text + "\"");
      }
    }
  }

  /**
   * @param line values from the command line
   * @param file file of {@code --config}; null if the option is not given
   */
  public static Map<ServerOption, Value> merge(
      Map<ServerOption, String> line, Map<String, String> environment, Path file) {
    var given = new EnumMap<ServerOption, Value>(ServerOption.class);
    line.forEach((setting, text) -> given.put(setting, new Value(text, setting.option())));
    return merge(given, Map.of(), environment, file);
  }

  /**
   * Does the same for a command with other options and defaults.
   *
   * @param given values that take precedence over all others
   * @param defaults the defaults that differ from those of {@code kelvin server}
   * @param file may be null
   */
  public static Map<ServerOption, Value> merge(
      Map<ServerOption, Value> given,
      Map<ServerOption, Value> defaults,
      Map<String, String> environment,
      Path file) {
    var values = new EnumMap<ServerOption, Value>(ServerOption.class);
    values.putAll(defaults);
    var config = environment.get(CONFIG_VARIABLE);
    if (file != null) {
      values.putAll(file(file, "--config"));
    } else if (config != null) {
      values.putAll(file(Path.of(config), CONFIG_VARIABLE));
    }
    values.putAll(environment(environment));
    values.putAll(given);
    values.replaceAll(OptionSources::normalized);
    SingleNode.complete(values);
    refuseEmptySnapshot(values);
    for (var setting : ServerOption.values()) {
      values.putIfAbsent(setting, new Value(setting.standard(), setting.option()));
    }
    return values;
  }

  /** A restore must not become a new, empty cluster because a variable is empty. */
  private static void refuseEmptySnapshot(Map<ServerOption, Value> values) {
    var snapshot = values.get(ServerOption.FROM_SNAPSHOT);
    if (snapshot != null && snapshot.text().isEmpty()) {
      throw new OptionException(
          snapshot.spelling() + ": must name a file; for an empty cluster, leave the option out");
    }
  }

  /** Turns TRUE and False into true and false, for options that take nothing else. */
  private static Value normalized(ServerOption option, Value value) {
    boolean isBoolean = option.flag() || option.form().equals("true|false");
    return isBoolean && value.text().matches("(?i)true|false")
        ? new Value(value.text().toLowerCase(Locale.ROOT), value.spelling())
        : value;
  }

  private static Map<ServerOption, Value> environment(Map<String, String> environment) {
    var values = new EnumMap<ServerOption, Value>(ServerOption.class);
    var aliases = new HashMap<>(BITNAMI);
    for (var option : ServerOption.values()) {
      aliases.put(OPTIONAL + option.variable(), option);
    }
    aliases.forEach(
        (variable, option) -> {
          if (!environment.getOrDefault(variable, "").isEmpty()) {
            values.put(option, new Value(environment.get(variable), variable));
          }
        });
    // Sorted, so that the same mistakes give the same message.
    new TreeMap<>(environment)
        .forEach(
            (variable, text) -> {
              if (!variable.startsWith("KELVIN_")
                  || variable.equals(CONFIG_VARIABLE)
                  || variable.equals(JAVA_OPTIONS)) {
                return;
              }
              var key =
                  variable.substring("KELVIN_".length()).toLowerCase(Locale.ROOT).replace('_', '-');
              var setting = ServerOption.byKey(key).filter(s -> s.variable().equals(variable));
              if (setting.isPresent()) {
                // Files of variables, as for systemd and Docker, leave remarks in the values.
                if (PATH_FORMS.contains(setting.get().form())) {
                  refuseRemark(text, variable);
                  refuseOuterSpace(text, variable);
                }
                values.put(setting.get(), new Value(unquoted(text), variable));
              } else if (!SERVICE_LINK.matcher(variable).matches()
                  && !Variables.isForClients(variable)) {
                throw new OptionException(
                    "unknown environment variable "
                        + variable
                        + ServerOption.like(key)
                            .map(s -> ", did you mean " + s.variable() + "?")
                            .orElse(""));
              }
            });
    return values;
  }

  /**
   * Reads a file that somebody wrote in an editor.
   *
   * @throws OptionException if its encoding is unclear
   */
  public static String text(Path file) throws IOException {
    try {
      var text = SavedText.utf8(Files.readAllBytes(file));
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString();
    } catch (CharacterCodingException e) {
      throw new OptionException(file + " is not in UTF-8: save it so");
    } catch (IllegalArgumentException e) {
      throw new OptionException(file + " " + e.getMessage());
    }
  }

  private static Map<ServerOption, Value> file(Path file, String spelling) {
    var properties = new Properties();
    try {
      properties.load(new StringReader(text(file)));
    } catch (IOException | IllegalArgumentException e) {
      throw new OptionException(
          spelling + ": cannot read " + file + ": " + FileErrors.reason(file, e));
    }
    var values = new EnumMap<ServerOption, Value>(ServerOption.class);
    for (var property : new TreeMap<>(properties).entrySet()) {
      var name = stripped(property.getKey());
      var key = name.replaceFirst("^(?i)kelvin[._]", "").toLowerCase(Locale.ROOT).replace('_', '-');
      var setting =
          ServerOption.byKey(key)
              .filter(s -> s.property().equals(name) || s.variable().equals(name));
      if (setting.isEmpty()) {
        throw new OptionException(
            file
                + ": unknown setting "
                + name
                + ServerOption.like(key)
                    .map(s -> ", did you mean " + s.property() + "?")
                    .orElse(""));
      }
      var text = stripped(property.getValue());
      refuseRemark(text, file + ": " + name);
      values.put(setting.get(), new Value(unquoted(text), file + ": " + name));
    }
    return values;
  }

  /**
   * The remark is not cut off, because a member can have its data under the whole text. The message
   * does not repeat the text, which can be a password.
   */
  private static void refuseRemark(String text, String spelling) {
    if (REMARK.matcher(text.replaceFirst("^([\"']).*?\\1", "")).find()) {
      throw new OptionException(
          spelling
              + ": has a remark after its value; give the remark a line of its own, or put the value in quotes if all of it is meant");
    }
  }

  private static void refuseOuterSpace(String text, String spelling) {
    if (!text.isBlank() && !stripped(text).equals(text)) {
      throw new OptionException(
          spelling
              + ": has a space or a line end around its value; remove it, or put the value in quotes if all of it is meant");
    }
  }

  private static String unquoted(String text) {
    var quoted = QUOTED.matcher(text);
    return quoted.matches() ? quoted.group(2) : text;
  }

  /** Removes spaces around a text, including non-breaking ones, which nobody sees. */
  private static String stripped(Object text) {
    return AROUND.matcher(text.toString()).replaceAll("");
  }
}
