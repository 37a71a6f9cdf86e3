package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.export.ExportReader;
import dev.kelvin.cli.export.SortedKeys;
import dev.kelvin.cli.session.SavedText;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Slips;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code import}. It checks the whole file while it copies the keys to a temporary one.
 * So the preview and the writes have the same keys, also from a pipe or from a file that changes.
 */
@NullMarked
public final class Import {
  private static final Option TO_PREFIX =
      Option.value("--to-prefix", "PREFIX", "Replaces the prefix of the file in all its keys.");
  private static final Option PRUNE =
      Option.flag("--prune", "Deletes the keys with the prefix that the file lacks.");

  public static final List<Option> OPTIONS =
      Stream.concat(Stream.of(TO_PREFIX, PRUNE), PrefixRestore.OPTIONS.stream())
          .filter(option -> !option.equals(PrefixRestore.PREFIX))
          .toList();

  private Import() {}

  public static int run(Given given, Session session) throws IOException {
    if (given.has(TO_PREFIX.name())) {
      Slips.checkPrefix(TO_PREFIX.name(), given.text(TO_PREFIX.name()).isEmpty(), given);
    }
    try (var keys = new SortedKeys()) {
      var filePrefix = read(given, session, keys);
      var prefix =
          given.has(TO_PREFIX.name())
              ? KeyArgument.of(given.text(TO_PREFIX.name()), given).bytes()
              : filePrefix;
      // All keys of the file are in the range.
      KeySource source = (_, _) -> keys.read()::next;
      return new PrefixRestore(given, session, new KeyArgument(prefix, false))
          .importFile(source, filePrefix, given.flag(PRUNE.name()));
    }
  }

  /** Returns the prefix of the file. */
  private static ByteString read(Given given, Session session, SortedKeys keys) {
    boolean piped = given.parameters().isEmpty();
    var file = Path.of(piped ? "standard input" : given.parameter(0));
    String reason;
    try (var in = piped ? session.in() : Files.newInputStream(file)) {
      var export = new ExportReader(SavedText.reader(in));
      export.readInto(keys);
      return export.prefix();
    } catch (CharacterCodingException e) {
      reason = "the file is cut, damaged or in another encoding; save it in UTF-8";
    } catch (IOException e) {
      reason = FileErrors.reason(file, e);
    }
    throw new UsageException("nothing was imported from " + file + ": " + reason);
  }
}
