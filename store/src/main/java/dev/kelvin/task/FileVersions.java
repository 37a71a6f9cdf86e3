package dev.kelvin.task;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Tells whether files have changed. */
public final class FileVersions {
  private FileVersions() {}

  /**
   * Returns something that is equal as long as no file changes. Links are followed, because
   * Kubernetes replaces the target of a link when a Secret changes.
   */
  public static Object of(Collection<Path> files) {
    var versions = new ArrayList<>();
    for (var file : files) {
      versions.add(of(file));
    }
    return versions;
  }

  private static Object of(Path file) {
    try {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return List.of(
          attributes.lastModifiedTime(), attributes.size(), String.valueOf(attributes.fileKey()));
    } catch (IOException e) {
      return e.toString();
    }
  }
}
