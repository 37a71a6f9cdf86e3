package dev.kelvin.kubectl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Takes out of a report what can hold a secret. Logs and messages can repeat such a text, so all
 * objects pass {@link #strip} before anything is {@linkplain #scrub(String) scrubbed}.
 */
@NullMarked
final class Redactor {
  private static final String MARK = "REDACTED";

  /** Shorter values, such as "true", are also ordinary words of logs. */
  private static final int MIN_SECRET_CHARS = 8;

  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i).*(PASS|SECRET|TOKEN|USER|CREDENTIAL).*(?<!_FILE)");

  /** A number with its unit, a switch, or what the operator sets. */
  private static final Pattern SETTING =
      Pattern.compile(
          "(-Xmx)?[0-9.:]+[a-zA-Z]{0,3}|true|false|/(etc|var/run|var/lib)/kelvin\\S*|[-a-z0-9.:/,]+\\.svc\\.?(:2379)?");

  private static final Pattern OWN_ANNOTATION =
      Pattern.compile(
          "kelvin\\.dev/(founding|founder|image|recovery|cutover|tls|certified|upgrade)|kubectl\\.kubernetes\\.io/restartedAt");
  private static final Set<String> SIDECAR_FIELDS =
      Set.of(
          "name",
          "image",
          "resources",
          "ports",
          "volumeMounts",
          "restartPolicy",
          "securityContext");
  private static final Set<String> VOLUME_FIELDS =
      Set.of("name", "secret", "configMap", "emptyDir", "persistentVolumeClaim", "projected");

  /** Of a JVM's options, or of the last words of a container, which can be a sidecar. */
  private static final Pattern QUOTATION =
      Pattern.compile("(Picked up \\w+: |, exit code \\d+: ).*");

  private static final Pattern URL_USER = Pattern.compile("://[^/\\s]+@");

  /** The longest first, because one can contain another. */
  private final Set<String> secrets =
      new TreeSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /** Changes Kubernetes objects in place. */
  void strip(Tree objects) {
    strip("", objects.json());
  }

  private void strip(String field, JsonElement json) {
    if (json instanceof JsonArray array) {
      array.forEach(element -> strip(field, element));
    } else if (json instanceof JsonObject object) {
      object.remove("managedFields");
      object.asMap().forEach(this::strip);
      var tree = new Tree(object);
      boolean own = Pod.OWN_CONTAINERS.contains(tree.text("name"));
      switch (field) {
        case "annotations" -> keepOnly(object, OWN_ANNOTATION.asMatchPredicate());
        case "volumes" -> keepOnly(object, VOLUME_FIELDS::contains);
        case "env" -> stripVariable(tree);
        case "containers", "initContainers", "ephemeralContainers" ->
            keepOnly(object, name -> own || SIDECAR_FIELDS.contains(name));
        case "containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses" -> {
          if (!own) {
            withhold(tree.at("state.terminated"), "message", MIN_SECRET_CHARS);
            withhold(tree.at("lastState.terminated"), "message", MIN_SECRET_CHARS);
          }
        }
        default -> {
          // An event can quote the command of a sidecar, or its output.
          var container = tree.text("involvedObject.fieldPath").replaceAll(".*\\{|}", "");
          if (!container.isEmpty() && !Pod.OWN_CONTAINERS.contains(container)) {
            object.addProperty("message", MARK);
          }
        }
      }
    }
  }

  private static void keepOnly(JsonObject object, Predicate<String> kept) {
    object.asMap().replaceAll((name, value) -> kept.test(name) ? value : new JsonPrimitive(MARK));
  }

  private void stripVariable(Tree variable) {
    var name = variable.text("name");
    boolean setting =
        (name.contains("KELVIN_") || name.equals("JDK_JAVA_OPTIONS"))
            && SETTING.matcher(variable.text("value")).matches();
    if (SECRET_NAME.matcher(name).matches()) {
      // The name of the operator's user is also that of its pods and labels.
      if (!variable.text("value").equals("kelvin-operator")) {
        withhold(variable, "value", MIN_SECRET_CHARS / 2);
      }
    } else if (!setting) {
      withhold(variable, "value", MIN_SECRET_CHARS);
    }
  }

  private void withhold(Tree object, String field, int minChars) {
    if (object.has(field)) {
      object
          .text(field)
          .lines()
          .map(String::strip)
          .filter(line -> line.length() >= minChars)
          .forEach(secrets::add);
      object.json().getAsJsonObject().addProperty(field, MARK);
    }
  }

  String scrub(String text) {
    var scrubbed = QUOTATION.matcher(text).replaceAll("$1" + MARK);
    for (var secret : secrets) {
      scrubbed = scrubbed.replace(secret, MARK);
    }
    return URL_USER.matcher(scrubbed).replaceAll("://" + MARK + "@");
  }

  /** Changes objects and arrays in place. */
  JsonElement scrub(JsonElement json) {
    switch (json) {
      case JsonArray array -> array.asList().replaceAll(this::scrub);
      case JsonObject object -> object.asMap().replaceAll((_, value) -> scrub(value));
      case JsonPrimitive text when text.isString() -> {
        return new JsonPrimitive(scrub(text.getAsString()));
      }
      default -> {}
    }
    return json;
  }
}
