package dev.kelvin.backup;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Writes records as one line of JSON, without their components that are null. */
@NullMarked
public final class JsonOutput {
  private static final Gson GSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeAdapter(Instant.class, asText(Instant::toString))
          .registerTypeAdapter(Reason.class, asText(Reason::code))
          .create();

  private JsonOutput() {}

  private static <T> JsonSerializer<T> asText(Function<T, String> text) {
    return (value, _, _) -> new JsonPrimitive(text.apply(value));
  }

  /** Returns empty if the text is no such JSON. */
  public static <T extends Record> Optional<T> parse(String text, Class<T> type) {
    try {
      return Optional.ofNullable(GSON.fromJson(text, type));
    } catch (JsonParseException e) {
      return Optional.empty();
    }
  }

  public static String of(Record value) {
    return GSON.toJson(value);
  }
}
