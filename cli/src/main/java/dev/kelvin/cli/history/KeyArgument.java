package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A key or a prefix in the arguments of the commands for the history. Keys can contain backslashes,
 * so escapes count only on request.
 *
 * @param doubtful whether it was taken as text, but the user may have meant escapes
 */
@NullMarked
public record KeyArgument(ByteString bytes, boolean doubtful) {
  public static final Option ESCAPED =
      Option.flag(
          "--escaped", "Reads \\xff in the key or prefix as one byte, and \\\\ as a backslash.");

  /**
   * @throws UsageException if the text names no bytes
   */
  static KeyArgument of(String text, Given given) {
    // This is what Java makes of such bytes.
    if (text.indexOf('\ufffd') >= 0) {
      throw new UsageException(
          "an argument is not valid UTF-8; write its bytes as in '\\xff', and add --escaped");
    }
    var typed = ByteString.copyFromUtf8(text);
    if (!given.flag(ESCAPED.name())) {
      return new KeyArgument(typed, !given.has(ESCAPED.name()) && text.contains("\\"));
    }
    return unescaped(typed)
        .orElseThrow(
            () ->
                new UsageException(
                    "--escaped: a backslash must begin \\\\, or \\x with two hex digits, got \"%s\""
                        .formatted(text)));
  }

  private static Optional<KeyArgument> unescaped(ByteString typed) {
    return Bytes.unescaped(typed.toStringUtf8()).map(bytes -> new KeyArgument(bytes, false));
  }

  Keys.Range prefixRange() {
    return Keys.Range.ofPrefix(bytes);
  }

  /** For a command that has found nothing. */
  void sayIfDoubtful(Session session) {
    if (doubtful) {
      session.say("the backslashes were taken as text; to name bytes as in \\xff, add --escaped");
    }
  }

  /**
   * For a command that has found no difference between two states of this prefix.
   *
   * @throws UsageException if there are keys only under the bytes that its escapes would name
   */
  void checkNoDifference(KeySource one, KeySource other, Session session) throws IOException {
    var meant = doubtful ? unescaped(bytes) : Optional.<KeyArgument>empty();
    if (meant.isPresent()
        && !isIn(one)
        && !isIn(other)
        && (meant.get().isIn(one) || meant.get().isIn(other))) {
      throw new UsageException(
          "--prefix: no key begins with this text, but some begin with the bytes that its escapes name; add --escaped");
    }
    sayIfDoubtful(session);
  }

  /** Whether a source has keys with this prefix that the user may read. */
  private boolean isIn(KeySource source) throws IOException {
    var range = prefixRange();
    try (var keys = source.open(range.key(), range.end())) {
      return keys.next() != null;
    } catch (ServerException e) {
      if (e.code() != ServerException.PERMISSION_DENIED) {
        throw e;
      }
      return false;
    }
  }
}
