package dev.kelvin.backup.storage;

import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A target in a file system. The directory must exist: a missing one can be an unmounted volume.
 */
@NullMarked
public record DirectoryTarget(Path root) implements Target {
  @Override
  public String url() {
    return "file://" + root;
  }

  @Override
  public String identity() throws IOException {
    var file = existingRoot().resolve("target-id");
    if (Files.notExists(file)) {
      AtomicFile.write(
          file, out -> out.write(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8)));
    }
    return Files.readString(file);
  }

  @Override
  public void list(String folder, BiConsumer<String, Long> visitor) throws IOException {
    walk(folder, (name, attributes) -> visitor.accept(name, attributes.size()));
  }

  private void walk(String folder, BiConsumer<String, BasicFileAttributes> visitor)
      throws IOException {
    var real = existingRoot().toRealPath();
    Files.walkFileTree(
        real.resolve(folder),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            visitor.accept(real.relativize(file).toString(), attributes);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            // Writers delete files meanwhile.
            if (e instanceof NoSuchFileException || file.endsWith("lost+found")) {
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
  }

  @Override
  public void upload(String name, Path file) throws IOException {
    var parent = existingRoot();
    for (var folder : Objects.requireNonNull(Path.of(name).getParent())) {
      if (Files.notExists(parent.resolve(folder))) {
        Files.createDirectories(parent.resolve(folder));
        AtomicFile.sync(parent);
      }
      parent = parent.resolve(folder);
    }
    AtomicFile.write(root.resolve(name), out -> Files.copy(file, out));
  }

  @Override
  public boolean download(String name, Path file) throws IOException {
    try {
      Files.copy(existingRoot().resolve(name), file, StandardCopyOption.REPLACE_EXISTING);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public void abortUploads(String folder, Instant before) throws IOException {
    var abandoned = new ArrayList<String>();
    walk(
        folder,
        (name, attributes) -> {
          if (name.endsWith(AtomicFile.UNFINISHED)
              && attributes.lastModifiedTime().toInstant().isBefore(before)) {
            abandoned.add(name);
          }
        });
    for (var name : abandoned) {
      delete(name);
    }
  }

  private Path existingRoot() {
    if (!Files.isDirectory(root)) {
      throw new BackupException(
          Reason.BUCKET_MISSING, "there is no directory " + root + "; create or mount it");
    }
    return root;
  }

  @Override
  public void close() {}
}
