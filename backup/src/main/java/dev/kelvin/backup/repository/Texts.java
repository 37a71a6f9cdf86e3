package dev.kelvin.backup.repository;

import dev.kelvin.backup.storage.Target;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The small objects of a target that say who is primary. */
@NullMarked
public interface Texts {
  /** See {@link Target#place}. */
  String place();

  /** See {@link Target#endpoint}. */
  String endpoint();

  /** See {@link Target#isAlsoAt}. */
  boolean isAlsoAt(String endpoint) throws IOException;

  /** See {@link Target#isReplica}. */
  boolean isReplica(String name) throws IOException;

  /** Returns the names below a folder. A listing can lag. */
  List<String> listTexts(String folder) throws IOException;

  /** Returns empty if there is no such object. */
  Optional<String> readText(String name) throws IOException;

  /** Writes an object unless there is one with that name. Returns whether it has. */
  boolean createText(String name, String text) throws IOException;
}
