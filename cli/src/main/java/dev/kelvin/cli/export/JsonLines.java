package dev.kelvin.cli.export;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.FilterReader;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.Reader;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads lines of which each is a JSON object of strings. It passes over blank lines. */
final class JsonLines {
  private static final int MAX_LINE_CHARACTERS = 64 << 20;

  private final LineNumberReader lines;
  private int lineCharacters;

  JsonLines(Reader text) {
    lines =
        new LineNumberReader(
            new FilterReader(text) {
              @Override
              public int read(char[] buffer, int offset, int length) throws IOException {
                if (lineCharacters > MAX_LINE_CHARACTERS) {
                  throw new IOException("a line is longer than 64 MiB, so this is not an export");
                }
                int read = super.read(buffer, offset, length);
                lineCharacters += Math.max(0, read);
                return read;
              }
            });
  }

  /** Returns the fields of the next line, which the caller may change; null at the end. */
  @Nullable Map<String, String> next() throws IOException {
    String line;
    do {
      lineCharacters = 0;
      line = lines.readLine();
    } while (line != null && line.isBlank());
    return line == null ? null : fields(line);
  }

  private Map<String, String> fields(String line) throws IOException {
    var fields = new HashMap<String, String>();
    try (var json = new JsonReader(new StringReader(line))) {
      json.setStrictness(Strictness.STRICT);
      json.beginObject();
      while (json.hasNext()) {
        var name = json.nextName();
        if (json.peek() != JsonToken.STRING) {
          throw new IOException("not a string");
        }
        fields.put(name, json.nextString());
      }
      json.endObject();
      if (json.peek() != JsonToken.END_DOCUMENT) {
        throw new IOException("more than one object");
      }
      return fields;
    } catch (IOException | IllegalStateException e) {
      throw mistake("must be one JSON object of strings; the file is cut, damaged or no export");
    }
  }

  /** Describes what is wrong with the line that was read last. */
  IOException mistake(String text) {
    return new IOException("line " + lines.getLineNumber() + ": " + text);
  }
}
