package dev.kelvin.kubernetes;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The protobuf messages of Kubernetes, by their full names. They are loaded at the first use, from
 * the file that {@code packaging/KubernetesSchema.java} writes.
 */
@NullMarked
final class Schema {
  static final String META = ".k8s.io.apimachinery.pkg.apis.meta.v1.";

  private static final Pattern BUILT_IN =
      Pattern.compile("(?:(?<group>[a-z]+)(?:[a-z.]*[.]k8s[.]io)?/)?(?<version>v\\w+)");
  private static final int MAX_API_VERSION_CHARACTERS = 100;
  private static final Map<String, DescriptorProto> MESSAGES = load();

  private Schema() {}

  private static Map<String, DescriptorProto> load() {
    var messages = new HashMap<String, DescriptorProto>();
    try (var in = Objects.requireNonNull(Schema.class.getResourceAsStream("schema.pb"))) {
      for (var file : FileDescriptorSet.parseFrom(in).getFileList()) {
        add("." + file.getPackage(), file.getMessageTypeList(), messages);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return messages;
  }

  private static void add(
      String scope, List<DescriptorProto> declared, Map<String, DescriptorProto> messages) {
    for (var message : declared) {
      var name = scope + "." + message.getName();
      messages.put(name, message);
      add(name, message.getNestedTypeList(), messages);
    }
  }

  static DescriptorProto message(String name) {
    return Objects.requireNonNull(MESSAGES.get(name), name);
  }

  /** Returns the name of the message for a kind, if it is a known one. */
  static Optional<String> nameOf(String apiVersion, String kind) {
    var parts = BUILT_IN.matcher(apiVersion);
    if (apiVersion.length() > MAX_API_VERSION_CHARACTERS || !parts.matches()) {
      return Optional.empty();
    }
    var group =
        switch (parts.group("group")) {
          case null -> "core";
          case "internal" -> "apiserverinternal";
          case String other -> other;
        };
    return Optional.of(String.join(".", ".k8s.io.api", group, parts.group("version"), kind))
        .filter(MESSAGES::containsKey);
  }
}
