package dev.kelvin.cli.admin;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotResponse;
import dev.kelvin.proto.history.SnapshotPart;
import dev.kelvin.text.Bytes;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The command {@code snapshot save}. It writes to a temporary file, and renames that file when all
 * data are on disk. So the file that the user names is never incomplete.
 */
public final class Snapshots {
  private static final long SAY_EVERY = TimeUnit.MILLISECONDS.toNanos(200);

  /** Its messages can be read as those of etcd's method. */
  private static final Method<SnapshotRequest, SnapshotResponse> NATIVE =
      new Method<>(HistoryMethods.SNAPSHOT.path(), SnapshotResponse.parser(), true, false);

  public static final Option ALLOW_STALE =
      Option.flag(
          "--allow-stale",
          "If no endpoint has a leader, saves the state of one. It can lack acknowledged writes.");

  private Snapshots() {}

  public static int save(Given given, Session session) throws IOException {
    var file = Path.of(given.parameter(0)).toAbsolutePath();
    if (Files.isDirectory(file)) {
      throw new FailedException(Exit.FAILURE, file + " is a directory; give the name of a file");
    }
    // Another command can save to the same file at the same time, so each has its own part.
    var own = Long.toHexString(ThreadLocalRandom.current().nextLong());
    var part = file.resolveSibling(file.getFileName() + "." + own + ".part");
    // This is for Ctrl-C.
    part.toFile().deleteOnExit();
    long size;
    try {
      var method = session.etcdctl() ? Method.SNAPSHOT : NATIVE;
      size = download(method, part, session, given.flag(ALLOW_STALE.name()));
      move(part, file);
    } catch (IOException e) {
      throw new FailedException(
          Exit.FAILURE, "cannot write " + file + ": " + FileErrors.reason(part, e));
    } finally {
      session.progress("");
      part.toFile().delete();
    }
    session.println(
        session.form(Session.Form.PLAIN) == Session.Form.JSON
            ? new Json().string("file", file.toString()).number("size", size).toString()
            : "Snapshot saved at " + given.parameter(0) + ", " + Bytes.size(size));
    return Exit.OK;
  }

  /**
   * Asks one endpoint after the other until one has sent the whole snapshot. Returns its size.
   *
   * @param allowStale whether the last endpoint counts if it says that it has no leader
   */
  public static long download(
      Method<SnapshotRequest, SnapshotResponse> preferred,
      Path part,
      Session session,
      boolean allowStale)
      throws IOException {
    var method = preferred;
    for (int failed = 1; ; failed++) {
      try (var exchange =
          session.client().open(method, SnapshotRequest.getDefaultInstance(), true)) {
        return receive(exchange, part, session, failed >= session.endpoints().size(), allowStale);
      } catch (ServerException e) {
        if (e.code() != ServerException.UNIMPLEMENTED || !method.equals(NATIVE)) {
          throw e;
        }
        // This is etcd.
        method = Method.SNAPSHOT;
        failed--;
      } catch (Lost e) {
        session.progress("");
        // A transfer can take longer than the timeout, so each endpoint gets its turn anyway.
        if (failed <= session.endpoints().size()) {
          session.say(e.getMessage() + ", beginning anew");
        } else if (session.left().isZero()) {
          throw new FailedException(Exit.NO_ENDPOINT, e.getMessage());
        } else {
          session.pause();
        }
        session.client().moveOn();
      }
    }
  }

  /**
   * Thrown when the node that sends the snapshot fails, so that the command can ask another node.
   * An {@link IOException} means that the local file cannot be written.
   */
  private static final class Lost extends Exception {
    private static final long serialVersionUID = 1;

    Lost(String message, Exception cause) {
      super(message, cause);
    }
  }

  /**
   * Writes the snapshot to {@code part}, syncs the file, and returns its size in bytes.
   *
   * @param lastResort whether all other endpoints were asked
   */
  private static long receive(
      Exchange<SnapshotRequest, SnapshotResponse> exchange,
      Path part,
      Session session,
      boolean lastResort,
      boolean allowStale)
      throws IOException, Lost {
    long size = 0;
    long said = System.nanoTime();
    session.progress("Waiting for the snapshot");
    create(part);
    try (var out = new FileOutputStream(part.toFile())) {
      while (true) {
        var response = next(exchange);
        if (response == null) {
          out.getFD().sync();
          if (size == 0) {
            throw new Lost(exchange.endpoint() + " sent nothing", null);
          }
          return size;
        }
        if (size == 0 && SnapshotPart.parseFrom(response.toByteString()).getLeaderless()) {
          var text = exchange.endpoint() + " has no leader";
          if (!lastResort) {
            throw new Lost(text, null);
          }
          text += ", so its snapshot can lack acknowledged writes";
          if (!allowStale) {
            throw new FailedException(
                Exit.NO_ENDPOINT,
                text + "; nothing was saved; to take it anyway, add --allow-stale");
          }
          session.say(text);
        }
        response.getBlob().writeTo(out);
        size += response.getBlob().size();
        if (System.nanoTime() - said > SAY_EVERY) {
          said = System.nanoTime();
          long all = size + response.getRemainingBytes();
          session.progress(
              Bytes.size(size) + " of " + Bytes.size(all) + ", " + 100 * size / all + " %");
        }
      }
    }
  }

  /**
   * Creates a file that only its owner can read, as etcdctl does, because it will contain all data
   * of the cluster.
   */
  private static void create(Path part) throws IOException {
    Files.deleteIfExists(part);
    if (part.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          part, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
  }

  private static SnapshotResponse next(Exchange<SnapshotRequest, SnapshotResponse> exchange)
      throws Lost {
    try {
      return exchange.next();
    } catch (IOException e) {
      throw new Lost(exchange.endpoint() + " " + e.getMessage(), e);
    } catch (ServerException e) {
      if (e.code() != ServerException.UNAVAILABLE && e.code() != ServerException.DATA_LOSS) {
        throw e;
      }
      throw new Lost(exchange.endpoint() + " says \"" + e.getMessage() + "\"", e);
    }
  }

  private static void move(Path part, Path file) throws IOException {
    try {
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException e) {
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
