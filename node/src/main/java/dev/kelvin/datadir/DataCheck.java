package dev.kelvin.datadir;

import dev.kelvin.error.FileErrors;
import dev.kelvin.log.CorruptLogException;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.store.rocks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;

/**
 * Checks before a start that a node's data is complete, belongs to this node and has a known
 * format. Each error names the file and says what to do.
 */
public final class DataCheck {
  /**
   * The file in the log's and the store's directory that contains the owner's incarnation. It is
   * copied together with the directory.
   */
  static final String OWNER = "owner";

  public static final String REMEDY =
      "restore this member: stop it, move its data directory away, remove the member from the"
          + " cluster and join it again";

  private DataCheck() {}

  /**
   * Writes the owner's incarnation into a directory. The log and the store sync that directory
   * later.
   */
  static void own(Path part, long incarnation) throws IOException {
    Files.writeString(
        part.resolve(OWNER),
        "%016x%n".formatted(incarnation),
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE,
        StandardOpenOption.SYNC);
  }

  /**
   * Checks the log and the store before they are opened, because opening creates what is missing.
   *
   * @throws StartException if the log is missing, or if a part belongs to another data directory
   */
  public static void parts(DataDirectory directory, Identity identity) {
    if (isEmpty(directory.raft())) {
      throw StartException.damage(
          "%s is missing or empty, but %s names member %016x: the log is lost, and with it what this member has promised; put it back, or %s"
              .formatted(directory.raft(), directory.identityFile(), identity.memberId(), REMEDY));
    }
    owner(directory.raft(), identity);
    owner(directory.store(), identity);
    DamageMark.check(directory);
  }

  private static boolean isEmpty(Path part) {
    if (!Files.isDirectory(part)) {
      return true;
    }
    try (var files = Files.list(part)) {
      return files.noneMatch(f -> f.getFileName().toString().endsWith(".seg"));
    } catch (IOException e) {
      throw StartException.cannot("read", part, e);
    }
  }

  private static void owner(Path part, Identity identity) {
    String owner;
    try {
      owner = Files.readString(part.resolve(OWNER)).strip();
    } catch (NoSuchFileException e) {
      // An earlier version created this part without an owner, so there is nothing to compare.
      return;
    } catch (IOException e) {
      throw StartException.cannot("read", part.resolve(OWNER), e);
    }
    if (!owner.equals("%016x".formatted(identity.incarnation()))) {
      throw new StartException(
          "%s belongs to another data directory (incarnation %s, this one is %016x): a member must never run on another's log or store; put this member's own back, or %s"
              .formatted(part, owner, identity.incarnation(), REMEDY));
    }
  }

  /**
   * @throws StartException if the store belongs to another cluster
   */
  public static void cluster(Path store, long found, Identity identity) {
    if (found != 0 && found != identity.clusterId()) {
      throw new StartException(
          "%s holds the data of cluster %016x, but this member belongs to cluster %016x; put this member's own back, or %s"
              .formatted(store, found, identity.clusterId(), REMEDY));
    }
  }

  /** Opens the log or the store. If that fails, the exception names its path. */
  public static <T> T open(Path part, Supplier<T> opening) {
    try {
      return opening.get();
    } catch (NoSpaceException e) {
      throw refusal(part, "the disk is full; free some space or enlarge it, and start again", e);
    } catch (StoreException e) {
      // A missing permission is no reason to give up the data.
      throw refusal(part, e.getMessage() + "; if a file is damaged, " + REMEDY, e);
    } catch (CorruptLogException | UnknownFormatException | IllegalStateException e) {
      throw refusal(part, e.getMessage(), e);
    } catch (UncheckedIOException e) {
      throw refusal(part, FileErrors.reason(part, e.getCause()), e);
    }
  }

  private static StartException refusal(Path part, String why, RuntimeException e) {
    boolean damage =
        switch (e) {
          case StoreException store -> store.isDamage();
          case CorruptLogException log -> log.isDamage();
          default -> e instanceof IllegalStateException;
        };
    return new StartException("cannot open %s: %s".formatted(part, why), e, damage);
  }
}
