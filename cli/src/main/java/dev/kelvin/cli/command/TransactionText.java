package dev.kelvin.cli.command;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Similar;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.Compare.CompareResult;
import dev.kelvin.proto.etcdserverpb.Compare.CompareTarget;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * Parses a transaction in etcdctl's format: comparisons, an empty line, the requests for success,
 * an empty line, and the requests for failure. A word can be in double quotes, which allow the
 * escapes {@code \n \t \r \" \\ \xNN}, or in single quotes, which allow no escapes.
 *
 * <p>Each character of the text stands for one byte (ISO 8859-1), so that keys and values can
 * contain any bytes.
 */
public final class TransactionText {
  /** The UTF-8 bytes of a no-break space. Editors and web pages use it in place of a space. */
  private static final String NO_BREAK_SPACE = "\u00c2\u00a0";

  /** The first two UTF-8 bytes of typographic quotes. The third one is from 98 to 9f. */
  private static final String TYPOGRAPHIC = "\u00e2\u0080";

  /**
   * A request of a transaction.
   *
   * @param given the arguments on its line
   */
  record Operation(RequestOp request, Given given) {}

  /** A whole transaction. */
  record Transaction(List<Compare> compares, List<Operation> success, List<Operation> failure) {
    TxnRequest request() {
      var request = TxnRequest.newBuilder().addAllCompare(compares);
      success.forEach(operation -> request.addSuccess(operation.request));
      failure.forEach(operation -> request.addFailure(operation.request));
      return request.build();
    }
  }

  private final String line;
  private int at;

  private TransactionText(String line) {
    this.line = line;
  }

  @Override
  public String toString() {
    return line;
  }

  /**
   * Parses a whole transaction.
   *
   * @throws UsageException if a line cannot be parsed; the message contains the line
   */
  static Transaction parse(String text) {
    var lines = text.lines().map(String::strip).map(TransactionText::new).iterator();
    var compares = part(lines, TransactionText::compare);
    var success = part(lines, TransactionText::operation);
    var failure = part(lines, TransactionText::operation);
    while (lines.hasNext()) {
      var line = lines.next();
      if (line.more()) {
        throw new UsageException("more than three parts: " + line);
      }
    }
    return new Transaction(compares, success, failure);
  }

  private static <T> List<T> part(
      Iterator<TransactionText> lines, Function<TransactionText, T> parser) {
    var part = new ArrayList<T>();
    while (lines.hasNext()) {
      var line = lines.next();
      if (!line.more()) {
        break;
      }
      try {
        part.add(parser.apply(line));
      } catch (UsageException e) {
        throw new UsageException(e.getMessage() + ", in: " + line);
      }
    }
    return part;
  }

  /** Parses a comparison, for example {@code value("key") = "hello"}. */
  private Compare compare() {
    int open = line.indexOf('(');
    if (open < 0) {
      throw new UsageException("a comparison looks like value(\"key\") = \"hello\"");
    }
    var target = line.substring(at, open).strip();
    at = open + 1;
    var compare = Compare.newBuilder().setKey(bytes(word("a key", ")")));
    expect(')');
    compare.setResult(result());
    var value = word("what to compare with", "");
    if (more()) {
      throw new UsageException("unexpected \"" + line.substring(at) + "\"");
    }
    switch (target) {
      case "value", "val" -> compare.setTarget(CompareTarget.VALUE).setValue(bytes(value));
      case "version", "ver" -> compare.setTarget(CompareTarget.VERSION).setVersion(number(value));
      case "create", "c" ->
          compare.setTarget(CompareTarget.CREATE).setCreateRevision(number(value));
      case "mod", "m" -> compare.setTarget(CompareTarget.MOD).setModRevision(number(value));
      case "lease" -> compare.setTarget(CompareTarget.LEASE).setLease(Given.id("lease", value));
      default ->
          throw new UsageException(
              "\""
                  + target
                  + "\" cannot be compared"
                  + Similar.suggestion(
                      target, List.of("value", "version", "create", "mod", "lease")));
    }
    return compare.build();
  }

  private static long number(String text) {
    return Given.number("what to compare with", text);
  }

  private CompareResult result() {
    skipSpace();
    int begin = at;
    while (at < line.length() && "=!<>".indexOf(line.charAt(at)) >= 0) {
      at++;
    }
    return switch (line.substring(begin, at)) {
      case "=", "==" -> CompareResult.EQUAL;
      case "!=" -> CompareResult.NOT_EQUAL;
      case "<" -> CompareResult.LESS;
      case ">" -> CompareResult.GREATER;
      default -> throw new UsageException("compares by =, !=, < or >");
    };
  }

  private void expect(char c) {
    skipSpace();
    if (at >= line.length() || line.charAt(at) != c) {
      throw new UsageException("misses \"" + c + "\"");
    }
    at++;
  }

  /**
   * Parses a {@code put}, {@code get} or {@code del}, with the same arguments as on the command
   * line.
   */
  private Operation operation() {
    var words = words(line);
    var command =
        switch (words.getFirst()) {
          case "put" -> Commands.GUARDED_PUT;
          case "get" -> Commands.GET;
          case "del" -> Commands.GUARDED_DEL;
          default ->
              throw new UsageException(
                  "unknown request "
                      + words.getFirst()
                      + Similar.suggestion(words.getFirst(), List.of("put", "get", "del")));
        };
    var given = given(command, words.subList(1, words.size()));
    var op = RequestOp.newBuilder();
    try {
      switch (command.name()) {
        case "put" -> op.setRequestPut(Keys.putRequest(given, null));
        case "get" -> op.setRequestRange(Keys.rangeRequest(given));
        default -> op.setRequestDeleteRange(Keys.deleteRequest(given));
      }
    } catch (IOException e) {
      throw new UsageException(e.getMessage());
    }
    return new Operation(op.build(), given);
  }

  /** Splits a line into its words, which can be in quotes. */
  public static List<String> words(String line) {
    var text = new TransactionText(line);
    var words = new ArrayList<String>();
    while (text.more()) {
      words.add(text.word("a word", ""));
    }
    return words;
  }

  public static Given given(Command<?> command, List<String> words) {
    return Given.parse(command, List.of(), words, StandardCharsets.ISO_8859_1);
  }

  private static ByteString bytes(String word) {
    return ByteString.copyFrom(word, StandardCharsets.ISO_8859_1);
  }

  /** The length in bytes of the space at the current position; 0 if there is none. */
  private int space() {
    return line.startsWith(NO_BREAK_SPACE, at)
        ? NO_BREAK_SPACE.length()
        : at < line.length() && line.charAt(at) <= ' ' ? 1 : 0;
  }

  private void skipSpace() {
    for (int more = space(); more > 0; more = space()) {
      at += more;
    }
  }

  private boolean more() {
    skipSpace();
    return at < line.length();
  }

  /**
   * Parses the next word.
   *
   * @param ends characters that end a word without quotes, as a space does
   */
  private String word(String what, String ends) {
    if (!more()) {
      throw new UsageException("misses " + what);
    }
    char quote = line.charAt(at);
    if (quote == '"' || quote == '\'') {
      at++;
      return quoted(quote);
    }
    // Word processors and web pages make them from the quotes that are meant.
    int last = at + TYPOGRAPHIC.length();
    if (line.startsWith(TYPOGRAPHIC, at)
        && last < line.length()
        && (line.charAt(last) & 0xf8) == 0x98) {
      throw new UsageException("has typographic quotes; use \" or '");
    }
    int begin = at;
    while (at < line.length() && space() == 0 && ends.indexOf(line.charAt(at)) < 0) {
      at++;
    }
    return line.substring(begin, at);
  }

  private String quoted(char quote) {
    var word = new ByteArrayOutputStream();
    while (at < line.length()) {
      char c = line.charAt(at++);
      if (c == quote) {
        return word.toString(StandardCharsets.ISO_8859_1);
      }
      word.write(c == '\\' && quote == '"' ? escape() : c);
    }
    throw new UsageException("misses a closing " + quote);
  }

  private int escape() {
    char c = at < line.length() ? line.charAt(at++) : ' ';
    return switch (c) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case '"', '\\' -> c;
      case 'x' -> hexDigit() << 4 | hexDigit();
      default -> throw new UsageException("unknown escape \\" + c);
    };
  }

  private int hexDigit() {
    int digit = at < line.length() ? Character.digit(line.charAt(at++), 16) : -1;
    if (digit < 0) {
      throw new UsageException("\\x needs two hex digits");
    }
    return digit;
  }
}
