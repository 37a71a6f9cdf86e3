package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.storage.Target;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and writes the objects of a target. Nothing is decoded before its checksum is verified. An
 * object that is damaged or missing causes a {@link BackupException} with {@link Reason#DAMAGED}.
 * Thread-safe.
 */
@NullMarked
public record Repository(Target target, Codec codec, WorkDirectory work) {
  private static final int CHECKSUM_DIGITS = 32;

  /** The source of a snapshot or a part. */
  public interface Content {
    /** Returns the extent of what it wrote. */
    Extent writeTo(OutputStream out) throws IOException;
  }

  /** All timelines, the one that ends last at the end. */
  public List<Timeline> timelines() throws IOException {
    return list("").stream()
        .collect(Collectors.groupingBy(BackupObject::timeline))
        .entrySet()
        .stream()
        .map(group -> new Timeline(group.getKey(), group.getValue()))
        .sorted(Comparator.comparing(timeline -> timeline.extent().end().time()))
        .toList();
  }

  /** One timeline, which can be empty. */
  public Timeline timeline(String id) throws IOException {
    return new Timeline(id, list(id + "/"));
  }

  private List<BackupObject> list(String folder) throws IOException {
    var objects = new ArrayList<BackupObject>();
    target.list(folder, (name, bytes) -> BackupObject.parse(name, bytes).ifPresent(objects::add));
    return objects;
  }

  /** Writes a snapshot or a part. */
  public BackupObject write(String timeline, Kind kind, Content content) throws IOException {
    try (var file = work.file()) {
      Extent extent;
      try (var stored = Files.newOutputStream(file.path());
          var out = codec.encode(stored)) {
        extent = content.writeTo(out);
      }
      return upload(timeline, kind, extent, codec.encrypts(), file.path());
    }
  }

  public BackupObject writeGap(String timeline, Extent extent, String explanation)
      throws IOException {
    try (var file = work.file()) {
      Files.writeString(file.path(), explanation + "\n");
      return upload(timeline, Kind.GAP, extent, false, file.path());
    }
  }

  /** Copies parts that follow each other into one object. That needs no secret key. */
  BackupObject writeBundle(Timeline parts) throws IOException {
    try (var bundle = work.file();
        var file = work.file()) {
      try (var zip =
          new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(bundle.path())))) {
        zip.setLevel(Deflater.NO_COMPRESSION);
        for (var part : parts.objects()) {
          download(part, file.path());
          verify(part, file.path());
          zip.putNextEntry(new ZipEntry(part.name()));
          Files.copy(file.path(), zip);
        }
      }
      return upload(parts.id(), Kind.BUNDLE, parts.extent(), false, bundle.path());
    }
  }

  private BackupObject upload(
      String timeline, Kind kind, Extent extent, boolean encrypted, Path file) throws IOException {
    var object =
        new BackupObject(timeline, kind, extent, checksum(file), encrypted, Files.size(file));
    target.upload(object.name(), file);
    return object;
  }

  /** Downloads an object, and returns what is wrong with it. That needs no secret key. */
  public Optional<String> fault(BackupObject object) throws IOException {
    try (var file = work.file()) {
      download(object, file.path());
      verify(object, file.path());
      return Optional.empty();
    } catch (BackupException e) {
      e.rethrowUnless(Reason.DAMAGED);
      return Optional.ofNullable(e.getMessage());
    }
  }

  public void readSnapshot(BackupObject snapshot, Path decoded) throws IOException {
    codec.requireIdentity(snapshot);
    try (var file = work.file()) {
      download(snapshot, file.path());
      verify(snapshot, file.path());
      try (var stored = Files.newInputStream(file.path());
          var in = codec.decode(snapshot, stored)) {
        Files.copy(in, decoded, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /**
   * Reads the pages of a part or a bundle.
   *
   * @param after parts that end by this position are skipped
   * @param visitor returns false to end
   */
  public void readChanges(
      BackupObject object, JournalPosition after, Predicate<ChangesResponse> visitor)
      throws IOException {
    try (var file = work.file()) {
      download(object, file.path());
      if (object.kind() == Kind.BUNDLE) {
        readBundle(object, file.path(), after, visitor);
      } else {
        readPart(object, file.path(), visitor);
      }
    }
  }

  /** Each part has a checksum of its own, so those before a damage can be used. */
  private void readBundle(
      BackupObject bundle, Path archive, JournalPosition after, Predicate<ChangesResponse> visitor)
      throws IOException {
    try (var file = work.file();
        var zip =
            new ZipInputStream(
                new BufferedInputStream(Files.newInputStream(archive)),
                StandardCharsets.ISO_8859_1)) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        var part =
            BackupObject.parse(entry.getName(), 0)
                .orElseThrow(() -> bundle.damaged("is damaged: a part has no valid name"));
        if (isBefore(after, part.extent().through())) {
          Files.copy(zip, file.path(), StandardCopyOption.REPLACE_EXISTING);
          if (!readPart(part, file.path(), visitor)) {
            return;
          }
        }
      }
    } catch (ZipException | EOFException e) {
      throw bundle.damaged("is damaged or cut: " + FileErrors.reason(e));
    }
  }

  /** Returns whether the visitor wants more. */
  private boolean readPart(BackupObject part, Path file, Predicate<ChangesResponse> visitor)
      throws IOException {
    verify(part, file);
    try (var stored = Files.newInputStream(file);
        var in = codec.decode(part, stored)) {
      for (var page = ChangesResponse.parseDelimitedFrom(in);
          page != null;
          page = ChangesResponse.parseDelimitedFrom(in)) {
        if (!visitor.test(page)) {
          return false;
        }
      }
      return true;
    }
  }

  private void download(BackupObject object, Path file) throws IOException {
    if (!target.download(object.name(), file)) {
      throw object.damaged("is missing");
    }
  }

  private static void verify(BackupObject object, Path file) throws IOException {
    if (!checksum(file).equals(object.checksum())) {
      throw object.damaged("is damaged or cut: its checksum is wrong");
    }
  }

  private static String checksum(Path file) throws IOException {
    return MoreFiles.asByteSource(file)
        .hash(Hashing.sha256())
        .toString()
        .substring(0, CHECKSUM_DIGITS);
  }
}
