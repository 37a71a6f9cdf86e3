package dev.kelvin.backup.storage;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A place for objects, each of which appears whole or not at all. Thread-safe. A folder is empty,
 * or ends with a slash.
 */
@NullMarked
public interface Target extends AutoCloseable {
  String url();

  /** The URL in a form that is the same for all who reach this target, or a replica of it. */
  default String place() {
    return url();
  }

  /** The server that has the place, as this process names it. Empty for a directory. */
  default String endpoint() {
    return "";
  }

  /** Whether another endpoint leads to this very target, and not to a replica. Writes to both. */
  default boolean isAlsoAt(String endpoint) throws IOException {
    return false;
  }

  /** Whether the server says that an object has come by replication. */
  default boolean isReplica(String name) throws IOException {
    return false;
  }

  /** Tells this target from others, also from those with the same URL elsewhere. */
  String identity() throws IOException;

  /** Gives a copy of another target an identity of its own. Returns whether this was one. */
  default boolean separateFromOriginal() throws IOException {
    return false;
  }

  /** Returns what the deletions so far have shown, if they freed no space. */
  default Optional<String> deletionWarning() {
    return Optional.empty();
  }

  /** Visits the name and the size in bytes of all objects below a folder, in any order. */
  void list(String folder, BiConsumer<String, Long> visitor) throws IOException;

  /** As {@link #list}, for the names that sort after a text. */
  default void listAfter(String folder, String start, BiConsumer<String, Long> visitor)
      throws IOException {
    list(
        folder,
        (name, bytes) -> {
          if (name.compareTo(start) > 0) {
            visitor.accept(name, bytes);
          }
        });
  }

  void upload(String name, Path file) throws IOException;

  /** Uploads a small object unless there is one with that name. Returns whether it has. */
  boolean create(String name, Path file) throws IOException;

  /** Replaces the file. Returns false if there is no such object. */
  boolean download(String name, Path file) throws IOException;

  /** Does nothing if there is no such object. */
  void delete(String name) throws IOException;

  /** Deletes objects in any order. */
  default void delete(List<String> names) throws IOException {
    for (var name : names) {
      delete(name);
    }
  }

  /** Frees the space of unfinished uploads that began before a time. */
  void abortUploads(String folder, Instant before) throws IOException;

  @Override
  void close();

  static BackupException full(String url, String answer) {
    return new BackupException(
        Reason.TARGET_FULL,
        "%s is full (%s); give it more space, or shorten the retention".formatted(url, answer));
  }
}
