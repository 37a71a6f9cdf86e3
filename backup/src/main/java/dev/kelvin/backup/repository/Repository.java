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
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.JournalPosition;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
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
public record Repository(Target target, Codec codec, WorkDirectory work) implements Texts {
  private static final int CHECKSUM_DIGITS = 32;

  /** The source of a snapshot or a part. */
  public interface Content {
    /** Returns the extent of what it wrote. */
    Extent writeTo(OutputStream out) throws IOException;
  }

  /** All timelines, the one that ends last at the end. */
  public List<Timeline> timelines() throws IOException {
    return list("").stream()
        .collect(Collectors.groupingBy(StoredObject::timeline))
        .entrySet()
        .stream()
        .map(group -> Timeline.of(group.getKey(), group.getValue()))
        .filter(timeline -> !timeline.objects().isEmpty())
        .sorted(Comparator.comparing(timeline -> timeline.extent().end().time()))
        .toList();
  }

  /** One timeline, which can be empty. */
  public Timeline timeline(String id) throws IOException {
    return Timeline.of(id, list(id + "/"));
  }

  /** Where the objects of a timeline end; empty if it has none. */
  public Optional<JournalPosition> end(long timelineId) throws IOException {
    return Optional.of(timeline(Timeline.idOf(timelineId)))
        .filter(timeline -> !timeline.objects().isEmpty())
        .map(timeline -> timeline.extent().through());
  }

  /** The parts and bundles of a timeline that begin at a revision or later. */
  public List<BackupObject> changesFrom(String id, long revision) throws IOException {
    var objects = new ArrayList<BackupObject>();
    var folder = id + "/changes/";
    target.listAfter(
        folder,
        folder + "%016d".formatted(revision),
        (name, bytes) -> BackupObject.parse(name, bytes).ifPresent(objects::add));
    return objects;
  }

  /** Whether the folder of a timeline has any file, also one that this release cannot read. */
  public boolean hasTimelineFiles() throws IOException {
    return names("").stream().anyMatch(name -> name.matches("[0-9a-f]{16}/.+"));
  }

  /** Returns the name of a file that looks like an object of a backup, at any depth. */
  public Optional<String> anyObjectName() throws IOException {
    return names("").stream()
        .filter(name -> name.matches("(.*/)?(full|changes)/[^/]*\\.v\\d+\\.[^/]*"))
        .findFirst();
  }

  /** Lists only the folder of the object. */
  public boolean has(BackupObject object) throws IOException {
    var name = object.name();
    return names(name.substring(0, name.lastIndexOf('/') + 1)).contains(name);
  }

  private List<String> names(String folder) throws IOException {
    var names = new ArrayList<String>();
    target.list(folder, (name, _) -> names.add(name));
    return names;
  }

  public boolean hasDigests() throws IOException {
    return list("").stream().anyMatch(DigestObject.class::isInstance);
  }

  private List<StoredObject> list(String folder) throws IOException {
    var objects = new ArrayList<StoredObject>();
    target.list(
        folder,
        (name, bytes) -> {
          BackupObject.parse(name, bytes).ifPresent(objects::add);
          DigestObject.parse(name).ifPresent(objects::add);
        });
    return objects;
  }

  /** Writes a snapshot or a part. */
  public BackupObject write(String timeline, Kind kind, Content content) throws IOException {
    var recipients = codec.recipients();
    try (var file = work.file()) {
      var extent = encode(file.path(), recipients, content);
      return upload(timeline, kind, extent, !recipients.isEmpty(), file.path());
    }
  }

  private static Extent encode(Path file, List<String> recipients, Content content)
      throws IOException {
    try (var stored = Files.newOutputStream(file);
        var out = Codec.encode(stored, recipients)) {
      return content.writeTo(out);
    }
  }

  /**
   * Writes what the live cluster has said of a state.
   *
   * @param snapshotChecksum as in {@link DigestObject}
   */
  public DigestObject writeDigest(
      HistoryStatus state, DigestObject.Occasion occasion, String snapshotChecksum)
      throws IOException {
    var recipients = codec.recipients();
    try (var file = work.file()) {
      encode(
          file.path(),
          recipients,
          out -> {
            state.writeTo(out);
            return Extent.at(state.getNow());
          });
      var digest =
          new DigestObject(
              Timeline.idOf(state.getClusterId()),
              state.getNow(),
              occasion,
              Codec.fingerprint(recipients),
              snapshotChecksum,
              checksum(file.path()),
              !recipients.isEmpty());
      target.upload(digest.name(), file.path());
      return digest;
    }
  }

  void writeText(String name, String text) throws IOException {
    try (var file = work.file()) {
      Files.writeString(file.path(), text + "\n");
      target.upload(name, file.path());
    }
  }

  @Override
  public String place() {
    return target.place();
  }

  @Override
  public String endpoint() {
    return target.endpoint();
  }

  @Override
  public boolean isAlsoAt(String endpoint) throws IOException {
    return target.isAlsoAt(endpoint);
  }

  @Override
  public boolean isReplica(String name) throws IOException {
    return target.isReplica(name);
  }

  @Override
  public List<String> listTexts(String folder) throws IOException {
    var names = new ArrayList<String>();
    target.list(folder, (name, _) -> names.add(name));
    return names;
  }

  @Override
  public boolean createText(String name, String text) throws IOException {
    try (var file = work.file()) {
      Files.writeString(file.path(), text + "\n");
      return target.create(name, file.path());
    }
  }

  @Override
  public Optional<String> readText(String name) throws IOException {
    try (var file = work.file()) {
      return target.download(name, file.path())
          ? Optional.of(new String(Files.readAllBytes(file.path()), StandardCharsets.UTF_8))
          : Optional.empty();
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
  public Optional<String> fault(StoredObject object) throws IOException {
    try (var file = work.file()) {
      download(object, file.path());
      verify(object, file.path());
      return Optional.empty();
    } catch (BackupException e) {
      e.rethrowUnless(Reason.DAMAGED);
      return Optional.ofNullable(e.getMessage());
    }
  }

  /** Decodes a snapshot or a digest into a stream. */
  public void read(StoredObject object, OutputStream decoded) throws IOException {
    codec.requireIdentity(object);
    try (var file = work.file()) {
      download(object, file.path());
      verify(object, file.path());
      try (var stored = Files.newInputStream(file.path());
          var in = codec.decode(object, stored)) {
        in.transferTo(decoded);
      }
    }
  }

  public HistoryStatus readDigest(DigestObject digest) throws IOException {
    var bytes = new ByteArrayOutputStream();
    read(digest, bytes);
    return HistoryStatus.parseFrom(bytes.toByteArray());
  }

  /**
   * Reads the pages of a part or a bundle.
   *
   * @param after parts that end before this position are skipped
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
        if (!isBefore(part.extent().through(), after)) {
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

  private void download(StoredObject object, Path file) throws IOException {
    if (!target.download(object.name(), file)) {
      throw object.damaged("is missing");
    }
  }

  private static void verify(StoredObject object, Path file) throws IOException {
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
