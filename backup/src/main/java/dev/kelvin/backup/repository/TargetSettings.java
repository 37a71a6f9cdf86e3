package dev.kelvin.backup.repository;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.JsonOutput;
import dev.kelvin.backup.Reason;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a target remembers, so that a forgotten option neither uncovers nor deletes backups. What is
 * null was never given.
 *
 * @param recipients empty for no encryption
 */
@NullMarked
public record TargetSettings(@Nullable List<String> recipients, @Nullable Long retentionMillis) {
  public static final TargetSettings NONE = new TargetSettings(null, null);

  private static final String NAME = "settings.json";

  public static TargetSettings read(Repository repository) throws IOException {
    var text = repository.readText(NAME);
    if (text.isEmpty()) {
      return NONE;
    }
    return JsonOutput.parse(text.get(), TargetSettings.class)
        .filter(TargetSettings::isValid)
        .orElseThrow(
            () ->
                new BackupException(
                    Reason.DAMAGED,
                    "%s in %s is damaged; delete it, and give --recipient and --retention again"
                        .formatted(NAME, repository.target().url())));
  }

  private boolean isValid() {
    return (retentionMillis == null || retentionMillis > 0)
        && (recipients == null
            || recipients.stream().allMatch(key -> key != null && Codec.isPublicKey(key)));
  }

  public Optional<Duration> retention() {
    return Optional.ofNullable(retentionMillis).map(Duration::ofMillis);
  }

  public List<String> recipientsOrNone() {
    return recipients == null ? List.of() : recipients;
  }

  /** Takes what is not set here from others. */
  public TargetSettings or(TargetSettings others) {
    return new TargetSettings(
        recipients == null ? others.recipients : recipients,
        retentionMillis == null ? others.retentionMillis : retentionMillis);
  }

  /** Decides for whom a command with these options encrypts. */
  public void chooseRecipients(Repository repository, Consumer<String> notes) throws IOException {
    var chosen = or(read(repository));
    if (chosen.recipients == null && isEncrypted(repository)) {
      throw new UsageException(
          "the backups in this target are encrypted; give --recipient KEY, or --recipient none for plain ones");
    }
    repository.codec().encryptFor(chosen.recipientsOrNone());
    if (recipients == null && !chosen.recipientsOrNone().isEmpty()) {
      notes.accept("writing encrypted, for the recipients that the target remembers");
    }
  }

  /** Which of a command's options a target remembers. */
  public enum Memory {
    /** The target also has the backups of a stranger, whose settings these may be. */
    NOTHING,
    WHAT_IS_NEW,
    ALL
  }

  /** Has the target remember these options. */
  public void remember(Repository repository, Memory memory, Consumer<String> notes)
      throws IOException {
    var before = read(repository);
    var after =
        switch (memory) {
          case NOTHING -> before;
          case WHAT_IS_NEW -> before.or(this);
          case ALL -> or(before);
        };
    if (memory == Memory.NOTHING && !or(before).equals(before)) {
      notes.accept(
          "the target also has backups of other clusters, so it does not remember these options; kelvin backup save --remember changes its settings");
    } else if (recipients != null && !hasRecipientsOf(after)) {
      notes.accept(
          "the target remembers other recipients, and keeps their last snapshot; --remember changes them");
    } else if (before.recipients != null && !before.hasRecipientsOf(after)) {
      notes.accept(
          "the recipients of the target change; keep the earlier secret keys until their backups have expired");
    }
    if (!after.equals(before)) {
      repository.writeText(NAME, JsonOutput.of(after));
    }
  }

  private boolean hasRecipientsOf(TargetSettings other) {
    return Codec.fingerprint(recipientsOrNone())
        .equals(Codec.fingerprint(other.recipientsOrNone()));
  }

  private static boolean isEncrypted(Repository repository) throws IOException {
    var objects =
        repository.timelines().stream().flatMap(timeline -> timeline.objects().stream()).toList();
    return Stream.of(BackupObject.Kind.SNAPSHOT, BackupObject.Kind.PART)
        .flatMap(kind -> objects.reversed().stream().filter(any -> any.kind() == kind).limit(1))
        .anyMatch(BackupObject::encrypted);
  }
}
