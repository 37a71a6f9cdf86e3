package dev.kelvin.backup.storage;

import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.FullDisk;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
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
import org.jspecify.annotations.Nullable;

/**
 * A target in a file system. The directory must exist: a missing one can be an unmounted volume.
 */
@NullMarked
public final class DirectoryTarget implements Target {
  private static final String ID = "target-id";

  /** Has the path at which the directory got its ID. */
  private static final String PLACE = "target-path";

  private final Path root;

  /** Tells the directory to which this process has written from another with the same path. */
  private volatile @Nullable Object writtenKey;

  public DirectoryTarget(Path root) {
    this.root = root;
  }

  @Override
  public String url() {
    return "file://" + root;
  }

  @Override
  public String place() {
    try {
      return "file://" + root.toRealPath();
    } catch (IOException e) {
      // A failover names a directory that is lost.
      return "file://" + root.normalize();
    }
  }

  @Override
  public String identity() throws IOException {
    var file = existingRoot().resolve(ID);
    if (Files.notExists(file)) {
      writeText(ID, UUID.randomUUID().toString());
    }
    return Files.readString(file);
  }

  @Override
  public boolean separateFromOriginal() throws IOException {
    var here = existingRoot().toRealPath().toString();
    var file = root.resolve(PLACE);
    var place = Files.exists(file) ? Files.readString(file) : "";
    if (place.equals(here)) {
      return false;
    }
    if (!place.isEmpty()) {
      writeText(ID, UUID.randomUUID().toString());
    }
    writeText(PLACE, here);
    return !place.isEmpty();
  }

  private void writeText(String name, String text) throws IOException {
    write(name, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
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
    write(name, out -> Files.copy(file, out));
  }

  /** A link, unlike a rename, fails if the name is taken. */
  @Override
  public boolean create(String name, Path file) throws IOException {
    var unfinished = name + "." + UUID.randomUUID() + AtomicFile.UNFINISHED;
    upload(unfinished, file);
    try {
      AtomicFile.sync(
          Objects.requireNonNull(
              Files.createLink(root.resolve(name), root.resolve(unfinished)).getParent()));
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    } finally {
      delete(unfinished);
    }
  }

  private void write(String name, AtomicFile.Content content) throws IOException {
    var parent = existingRoot();
    var path = Path.of(name);
    try {
      for (int i = 0; i < path.getNameCount() - 1; i++) {
        var folder = parent.resolve(path.getName(i));
        if (Files.notExists(folder)) {
          Files.createDirectories(folder);
          AtomicFile.sync(parent);
        }
        parent = folder;
      }
      AtomicFile.write(root.resolve(path), content);
    } catch (IOException e) {
      var noSpace = FullDisk.reason(e);
      if (noSpace.isPresent()) {
        throw Target.full(url(), noSpace.get());
      }
      throw e;
    }
    writtenKey = fileKey();
  }

  private @Nullable Object fileKey() throws IOException {
    return Files.readAttributes(root, BasicFileAttributes.class).fileKey();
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

  private Path existingRoot() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new BackupException(
          Reason.BUCKET_MISSING, "there is no directory " + root + "; create or mount it");
    }
    if (isEmpty()) {
      var written = writtenKey;
      if (written != null && !written.equals(fileKey())) {
        throw new BackupException(
            Reason.BUCKET_MISSING,
            "the backups have left %s, as if its volume were unmounted; mount it again, or restart the writer to begin anew"
                .formatted(root));
      }
      Mounts.OF_SYSTEM.requireMounted(root.toRealPath());
    }
    return root;
  }

  private boolean isEmpty() throws IOException {
    try (var entries = Files.newDirectoryStream(root)) {
      return !entries.iterator().hasNext();
    }
  }

  @Override
  public void close() {}
}
