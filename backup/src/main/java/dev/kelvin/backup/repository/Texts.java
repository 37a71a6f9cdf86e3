package dev.kelvin.backup.repository;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The small objects of a target that are read by their names. */
@NullMarked
public interface Texts {
  /** See {@link dev.kelvin.backup.storage.Target#place}. */
  String place();

  /** Returns empty if there is no such object. */
  Optional<String> readText(String name) throws IOException;

  /** Writes an object unless there is one with that name. Returns whether it has. */
  boolean createText(String name, String text) throws IOException;
}
