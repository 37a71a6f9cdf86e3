package dev.kelvin.cli;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.export.ExportReader;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code import}. It checks the whole file while it copies the keys to a temporary one.
 * So the preview and the writes have the same keys, also from a pipe or from a file that changes.
 */
@NullMarked
final class Import {
  private static final Option TO_PREFIX =
      Option.value("--to-prefix", "PREFIX", "Replaces the prefix of the file in all its keys.");
  private static final Option PRUNE =
      Option.flag("--prune", "Deletes the keys with the prefix that the file lacks.");

  static final List<Option> OPTIONS =
      Stream.concat(Stream.of(TO_PREFIX, PRUNE), PrefixRestore.OPTIONS.stream())
          .filter(option -> !option.equals(PrefixRestore.PREFIX))
          .toList();

  private Import() {}

  static int run(Given given, Session session) throws IOException {
    try (var copy =
        FileChannel.open(
            Files.createTempFile("kelvin-import", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      var prefix = new KeyArgument(read(given, session, copy), false);
      // All keys of the copy are in the range.
      KeySource source =
          (_, _) -> {
            var keys = new BufferedInputStream(Channels.newInputStream(copy.position(0)));
            return () -> KeyValue.parseDelimitedFrom(keys);
          };
      return new PrefixRestore(given, session, prefix, given.flag(PRUNE.name())).run(source, 0);
    }
  }

  /** Returns the prefix that the keys have in the copy. */
  private static ByteString read(Given given, Session session, FileChannel copy) {
    boolean piped = given.parameters().isEmpty();
    var file = Path.of(piped ? "standard input" : given.parameter(0));
    String reason;
    try (var in = piped ? session.in() : Files.newInputStream(file)) {
      return copyKeys(in, given, copy);
    } catch (CharacterCodingException e) {
      reason = "the file is cut, damaged or in another encoding; save it in UTF-8";
    } catch (IOException e) {
      reason = FileErrors.reason(file, e);
    }
    throw new UsageException("nothing was imported from " + file + ": " + reason);
  }

  private static ByteString copyKeys(InputStream in, Given given, FileChannel copy)
      throws IOException {
    var file = new ExportReader(SavedText.reader(in));
    var prefix =
        given.has(TO_PREFIX.name())
            ? KeyArgument.of(given.text(TO_PREFIX.name()), given).bytes()
            : file.prefix();
    var out = new BufferedOutputStream(Channels.newOutputStream(copy));
    for (var kv = file.next(); kv != null; kv = file.next()) {
      var key = prefix.concat(kv.getKey().substring(file.prefix().size()));
      if (key.isEmpty()) {
        throw new UsageException(
            "--to-prefix: must not be empty, because a key of the file is only its prefix");
      }
      kv.toBuilder().setKey(key).build().writeDelimitedTo(out);
    }
    out.flush();
    return prefix;
  }
}
