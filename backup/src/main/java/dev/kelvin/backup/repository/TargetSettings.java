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

  /**
   * Decides for whom a command with these options encrypts, and has the target remember the options
   * that are new to it.
   *
   * @param replace whether the options also replace those that the target remembers
   */
  public void applyTo(Repository repository, boolean replace, Consumer<String> notes)
      throws IOException {
    var before = read(repository);
    var keys = or(before).recipients;
    if (keys == null && isEncrypted(repository)) {
      throw new UsageException(
          "the backups in this target are encrypted; give --recipient KEY, or --recipient none for plain ones");
    }
    repository.codec().encryptFor(or(before).recipientsOrNone());
    if (recipients == null && keys != null && !keys.isEmpty()) {
      notes.accept("writing encrypted, for the recipients that the target remembers");
    }
    if (recipients != null
        && before.recipients != null
        && !Codec.fingerprint(recipients).equals(Codec.fingerprint(before.recipients))) {
      notes.accept(
          replace
              ? "the recipients of the target change; keep the earlier secret keys until their backups have expired"
              : "the target remembers other recipients, and keeps their last snapshot; --remember changes them");
    }
    var after = replace ? or(before) : before.or(this);
    if (!after.equals(before)) {
      repository.writeText(NAME, JsonOutput.of(after));
    }
  }

  private static boolean isEncrypted(Repository repository) throws IOException {
    return repository.timelines().stream()
        .flatMap(timeline -> timeline.snapshots().stream())
        .reduce((_, later) -> later)
        .filter(BackupObject::encrypted)
        .isPresent();
  }
}
