package dev.kelvin.operator.observe;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the JSON of {@code kelvin backup}. Another version can have more fields. */
@NullMarked
final class BackupJson {
  private static final ObjectMapper MAPPER =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private BackupJson() {}

  /** Returns empty for other text, such as the log of a process that has crashed. */
  static <T> Optional<T> read(@Nullable String text, Class<T> type) {
    try {
      return text == null ? Optional.empty() : Optional.ofNullable(MAPPER.readValue(text, type));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  static boolean hasReason(@Nullable String text, String reason) {
    return read(text, JsonNode.class)
        .filter(json -> json.path("reason").asText().equals(reason))
        .isPresent();
  }

  /** The result of a command that has failed, in words. */
  static Optional<String> failure(@Nullable String text) {
    return read(text, JsonNode.class)
        .filter(json -> json.has("reason") && json.has("message"))
        .map(json -> json.get("reason").asText() + ": " + json.get("message").asText());
  }
}
