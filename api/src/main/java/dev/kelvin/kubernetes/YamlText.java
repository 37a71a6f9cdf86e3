package dev.kelvin.kubernetes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.emitter.Emitter;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/** Collects YAML up to a length. The text has no character that a terminal would act on. */
@NullMarked
final class YamlText {
  private static final DumpSettings SETTINGS =
      DumpSettings.builder().setSplitLines(false).setMaxSimpleKeyLength(500).build();

  /** What YAML 1.1 or 1.2 would not read as a string, once its underscores are removed. */
  private static final Pattern NO_STRING =
      Pattern.compile(
          "(?is)y|n|yes|no|on|off|true|false|null|~|<<|=|\\d{4}-\\d\\d?-\\d\\d?([t ].*)?"
              + "|[-+]?(0[xob][\\da-f]++|\\d*+\\.?\\d*+(e[-+]?\\d++)?|\\d++:[\\d:.]++|\\.inf|\\.nan)");

  /** Control characters, and those that cannot be seen or change how their neighbours look. */
  private static final Pattern UNSEEN = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n]]");

  private final int maxCharacters;
  private final StringBuilder text = new StringBuilder();

  YamlText(int maxCharacters) {
    this.maxCharacters = maxCharacters;
  }

  boolean isEmpty() {
    return text.isEmpty();
  }

  boolean isFull() {
    return text.length() > maxCharacters;
  }

  void comment(String prefix, String remark) {
    text.append(prefix).append("# ").append(remark).append('\n');
  }

  /** Adds fields, with a prefix before each line. */
  void add(String prefix, Map<String, Object> fields) {
    var emitter = new Emitter(SETTINGS, new Lines(prefix));
    emitter.emit(new StreamStartEvent());
    emitter.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
    mapping(fields, emitter);
    emitter.emit(new DocumentEndEvent(false));
  }

  private void mapping(Map<String, Object> fields, Emitter emitter) {
    emitter.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
    fields.forEach(
        (name, value) -> {
          if (!isFull()) {
            node(name, emitter);
            node(value, emitter);
          }
        });
    emitter.emit(new MappingEndEvent());
  }

  private void node(Object node, Emitter emitter) {
    switch (node) {
      case Fields fields -> mapping(fields.values(), emitter);
      case List<?> items -> {
        emitter.emit(
            new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
        items.stream().takeWhile(_ -> !isFull()).forEach(item -> node(item, emitter));
        emitter.emit(new SequenceEndEvent());
      }
      case String string -> scalar(string, style(string), emitter);
      case Literal literal -> scalar(literal.text(), ScalarStyle.PLAIN, emitter);
      case Secrets.Hidden _ -> scalar("(hidden)", ScalarStyle.PLAIN, emitter);
      default -> throw new IllegalArgumentException("no part of a tree: " + node.getClass());
    }
  }

  /** The emitter takes quotes by itself where the syntax needs them. */
  private static ScalarStyle style(String string) {
    if (UNSEEN.matcher(string).find() || NO_STRING.matcher(string.replace("_", "")).matches()) {
      return ScalarStyle.DOUBLE_QUOTED;
    }
    if (!string.contains("\n")) {
      return ScalarStyle.PLAIN;
    }
    // Not all parsers read the blanks at the ends of a block.
    return Character.isWhitespace(string.charAt(0)) || string.endsWith("\n\n")
        ? ScalarStyle.DOUBLE_QUOTED
        : ScalarStyle.LITERAL;
  }

  private static void scalar(String value, ScalarStyle style, Emitter emitter) {
    var untagged = new ImplicitTuple(true, true);
    emitter.emit(new ScalarEvent(Optional.empty(), Optional.empty(), untagged, value, style));
  }

  /** The emitter leaves some unseen characters as they are. They all stand in double quotes. */
  @Override
  public String toString() {
    var escaped =
        UNSEEN
            .matcher(text)
            .replaceAll(
                unseen -> {
                  int code = unseen.group().codePointAt(0);
                  var escape = Character.isBmpCodePoint(code) ? "\\u%04X" : "\\U%08X";
                  return Matcher.quoteReplacement(escape.formatted(code));
                });
    return isFull()
        ? escaped.stripTrailing() + "\n# cut off after " + maxCharacters + " characters\n"
        : escaped;
  }

  private final class Lines implements StreamDataWriter {
    private final String prefix;

    Lines(String prefix) {
      this.prefix = prefix;
    }

    @Override
    public void write(String part) {
      write(part, 0, part.length());
    }

    @Override
    public void write(String part, int offset, int length) {
      for (int i = offset; i < offset + length && !isFull(); i++) {
        if (text.isEmpty() || text.charAt(text.length() - 1) == '\n') {
          text.append(prefix);
        }
        text.append(part.charAt(i));
      }
    }
  }
}
