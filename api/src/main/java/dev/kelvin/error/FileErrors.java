package dev.kelvin.error;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Tells people why a file cannot be used. For the usual reasons, Java has only a class name. */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns the reason in the words of the operating system.
   *
   * @param named the file that the message names already; another one comes before the reason
   */
  public static String reason(Path named, Exception e) {
    return e instanceof FileSystemException failure
            && failure.getFile() != null
            && Path.of(failure.getFile()).toAbsolutePath().equals(named.toAbsolutePath())
        ? words(failure)
        : reason(e);
  }

  /** Returns the file, if it is known, and the reason. */
  public static String reason(Throwable e) {
    if (!(e instanceof FileSystemException failure)) {
      return Objects.requireNonNullElseGet(e.getMessage(), e::toString);
    }
    return failure.getFile() == null ? words(failure) : failure.getFile() + ": " + words(failure);
  }

  private static String words(FileSystemException e) {
    return switch (e) {
      case NoSuchFileException _ -> "No such file or directory";
      case AccessDeniedException _ -> "Permission denied";
      case FileAlreadyExistsException _ -> "File exists";
      default -> Objects.requireNonNullElseGet(e.getReason(), e::toString);
    };
  }
}
