package dev.kelvin.app.command;

import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * An argument {@code @FILE}. It stands for the words in that file, which can be in quotes. A
 * comment begins with {@code #}.
 */
final class ArgumentFile {
  private ArgumentFile() {}

  /** Returns the words that an argument stands for. Most arguments stand for themselves. */
  static Stream<String> expand(String argument) {
    if (argument.startsWith("@@")) {
      return Stream.of(argument.substring(1));
    }
    if (!argument.startsWith("@")) {
      return Stream.of(argument);
    }
    var file = Path.of(argument.substring(1));
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      return Stream.of(argument);
    }
    var words = Stream.<String>builder();
    try {
      var tokens = new StreamTokenizer(new StringReader(Files.readString(file)));
      tokens.resetSyntax();
      tokens.wordChars('!', 255);
      tokens.whitespaceChars(0, ' ');
      tokens.quoteChar('"');
      tokens.quoteChar('\'');
      tokens.commentChar('#');
      while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
        words.add(tokens.sval);
      }
    } catch (IOException e) {
      throw new UsageException("cannot read " + file + ": " + FileErrors.reason(file, e));
    }
    return words.build();
  }
}
