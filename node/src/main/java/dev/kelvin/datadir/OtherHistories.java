package dev.kelvin.datadir;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.log.FileDisk;
import dev.kelvin.proto.amnesia.Abstention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Sets aside the data of a member whose history has lost against that of its cluster. The member
 * keeps its identity, and goes on empty. Each folder is the data directory of a new cluster with
 * one member, so that a person can read it. Only a person deletes it.
 */
@NullMarked
public final class OtherHistories {
  private static final String FOLDER = "set-aside-history-";

  /** The folder has this name until the member has an empty log again. */
  private static final String UNFINISHED = "set-aside-unfinished";

  private static final String NOTE = "README";

  private static final String ADVICE =
      """


      This is the data of a member whose history differed from that of its cluster. To read it, start
      kelvin server with this folder as --data-dir, on other ports than those of any member. Delete the
      folder when you no longer need it. The manual has more under "Restored disks".
      """;

  private OtherHistories() {}

  /**
   * Says which revisions only a history has.
   *
   * @param sharedRevision 0 if it is not known
   * @param allApplied whether its log ends with the last entry that its store has applied
   */
  public static String contents(long sharedRevision, long lastRevision, boolean allApplied) {
    String revisions;
    if (sharedRevision == 0) {
      revisions = "only it has the last revisions up to " + lastRevision;
    } else if (sharedRevision < lastRevision) {
      revisions = "only it has the revisions %s to %s".formatted(sharedRevision + 1, lastRevision);
    } else {
      revisions = "the cluster has its revisions up to " + lastRevision;
    }
    return allApplied ? revisions : revisions + ", and the end of its log can have later ones";
  }

  /**
   * Records the decision. {@link #finish} must follow, also after a crash.
   *
   * @param contents says which revisions only this history has
   */
  public static void begin(DataDirectory directory, Identity identity, String contents) {
    var prepared = directory.path().resolve(UNFINISHED + ".next");
    try {
      DataDirectory.create(prepared);
      write(prepared.resolve(NOTE), contents + ADVICE);
      write(
          prepared.resolve(DataDirectory.IDENTITY),
          identity.recoveringTo(Ids.random(), 0).toText());
      DataDirectory.sync(prepared);
      move(prepared, directory.path().resolve(UNFINISHED));
    } catch (IOException e) {
      throw StartException.cannot("write into", prepared, e);
    }
  }

  private static void write(Path file, String text) throws IOException {
    Files.writeString(
        file,
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE,
        StandardOpenOption.SYNC);
  }

  /** Does what {@link #begin} has decided, if anything. Each step can be repeated. */
  public static void finish(DataDirectory directory, Identity identity, StorageSettings settings) {
    var aside = directory.path().resolve(UNFINISHED);
    if (Files.notExists(aside)) {
      return;
    }
    try {
      int number = 1;
      while (Files.exists(directory.path().resolve(FOLDER + number))) {
        number++;
      }
      for (var part : List.of(directory.raft(), directory.store())) {
        var moved = aside.resolve(part.getFileName());
        if (Files.notExists(moved, LinkOption.NOFOLLOW_LINKS)) {
          move(part, moved);
        }
      }
      LogLink.rename(aside.resolve(directory.raft().getFileName()), identity.incarnation());
      Storage.makeRoom(directory, settings);
      directory.clear(identity.incarnation());
      Storage.follow(directory, settings);
      try (var witnessFile = WitnessFile.open(new FileDisk(directory.raft()))) {
        if (!witnessFile.abstain(Ids.random(), Abstention.Cause.OTHER_HISTORY)) {
          throw new DiskFullException("no disk space in " + directory.raft());
        }
      }
      move(aside, directory.path().resolve(FOLDER + number));
    } catch (IOException e) {
      throw StartException.cannot("set the data aside in", aside, e);
    }
  }

  private static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DataDirectory.sync(to.resolveSibling("."));
    DataDirectory.sync(from.resolveSibling("."));
  }

  /** Returns one sentence for each history that a directory keeps. People work in these folders. */
  public static List<String> describe(DataDirectory directory) {
    return Stream.ofNullable(directory.path().toFile().listFiles())
        .flatMap(Stream::of)
        .filter(file -> file.getName().startsWith(FOLDER) && file.isDirectory())
        .map(folder -> "another history is kept in %s: %s".formatted(folder, note(folder.toPath())))
        .sorted()
        .toList();
  }

  private static String note(Path folder) {
    try {
      return Files.readString(folder.resolve(NOTE)).lines().findFirst().orElse("");
    } catch (IOException e) {
      return "its file " + NOTE + " cannot be read";
    }
  }
}
