package dev.kelvin.cli.history;

import dev.kelvin.cli.export.ExportWriter;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.error.FileErrors;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.NullMarked;

/** The command {@code export}. */
@NullMarked
public final class Export {
  private final Session session;
  private final KeyArgument prefix;
  private final Keys.Range range;
  private final long revision;

  private Export(Given given, Session session) {
    this.session = session;
    prefix = PrefixRestore.prefix(given);
    range = prefix.prefixRange();
    revision =
        given.has("--at")
            ? Revisions.at(Moment.parse("--at", given.text("--at")), session, range)
            : Revisions.current(session, range);
  }

  public static int run(Given given, Session session) throws IOException {
    var export = new Export(given, session);
    if (given.parameters().isEmpty()) {
      export.write(session.out());
      return Exit.OK;
    }
    var file = Path.of(given.parameter(0));
    long keys;
    try {
      keys = export.save(file);
    } catch (IOException e) {
      throw new FailedException(
          Exit.FAILURE, "cannot write " + file + ": " + FileErrors.reason(file, e));
    }
    session.println(
        session.json()
            ? new Json().always("keys", keys).always("revision", export.revision).toString()
            : "Exported %s of revision %d.".formatted(UndoReport.keys(keys), export.revision));
    return Exit.OK;
  }

  /** The file gets its name when it is complete. Only its owner can read it. */
  private long save(Path named) throws IOException {
    if (Files.exists(named) && !Files.isRegularFile(named)) {
      throw new IOException(
          "it is no regular file; without FILE, export writes to standard output");
    }
    var file = Files.exists(named) ? named.toRealPath() : named.toAbsolutePath();
    var part = Files.createTempFile(file.getParent(), file.getFileName() + ".", ".part");
    // This is for Ctrl-C.
    part.toFile().deleteOnExit();
    try (var out = new FileOutputStream(part.toFile())) {
      long keys = write(new BufferedOutputStream(out));
      out.getFD().sync();
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      return keys;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Returns the number of keys. */
  private long write(OutputStream out) throws IOException {
    try (var cursor = RevisionCursor.source(session, revision).open(range.key(), range.end())) {
      var kv = cursor.next();
      if (kv == null) {
        prefix.sayIfDoubtful(session);
        throw new FailedException(Exit.NOT_FOUND, "no key has this prefix; nothing was exported");
      }
      var writer = new ExportWriter(out, prefix.bytes(), revision);
      long keys = 0;
      for (; kv != null; kv = cursor.next()) {
        writer.add(kv);
        keys++;
      }
      writer.finish();
      return keys;
    }
  }
}
