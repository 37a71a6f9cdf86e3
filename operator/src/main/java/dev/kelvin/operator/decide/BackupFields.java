package dev.kelvin.operator.decide;

import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Rewrites the advice of {@code kelvin backup} for those who write a KvCluster: each option becomes
 * the field that sets it.
 */
@NullMarked
public final class BackupFields {
  /** The {@code --at} of {@code kelvin diff} stands for no field. */
  private static final Pattern OPTION =
      Pattern.compile("(?<![\\w-])(?<!--prefix '' )--([a-z0-9-]+)");

  private static final String WRITER = "spec.backup.";
  private static final String RESTORE = "spec.bootstrap.fromBackup.";

  /** A field without its parent exists for both the writer and the restore. */
  private static final Map<String, String> FIELDS =
      Map.ofEntries(
          Map.entry("at", RESTORE + "at"),
          Map.entry("timeline", RESTORE + "timeline"),
          Map.entry("identity", "identitySecretName"),
          Map.entry("recipient", WRITER + "recipients"),
          Map.entry("retention", WRITER + "retention"),
          Map.entry("continuous", WRITER + "continuous"),
          Map.entry("schedule", WRITER + "schedule"),
          Map.entry("test-schedule", WRITER + "testSchedule"),
          Map.entry("time-zone", WRITER + "timeZone"),
          Map.entry("s3-endpoint", "target.endpoint"),
          Map.entry("s3-region", "target.region"),
          Map.entry("s3-path-style", "target.pathStyle"),
          Map.entry("s3-cacert", "target.caSecretName"));

  private BackupFields() {}

  public static String ofWriter(String message) {
    return rewrite(message, WRITER);
  }

  static String ofStandby(String message) {
    return ofWriter(
        message
            .replace("leave --timeline out", "remove spec.standbyTimeline")
            .replace("--timeline", "spec.standbyTimeline")
            .replace("kelvin standby promote --force", "spec.failover")
            .replace("kelvin backup save", "a KvBackup of the primary"));
  }

  static String ofRestore(String message) {
    return rewrite(
        message.replace(
            "leave out --once",
            "name the destination in "
                + RESTORE
                + "target, and add spec.backup when the cluster runs"),
        RESTORE);
  }

  private static String rewrite(String message, String parent) {
    return OPTION
        .matcher(message)
        .replaceAll(
            option -> {
              var field = FIELDS.get(option.group(1));
              if (field == null) {
                return option.group();
              }
              return field.startsWith("spec.") ? field : parent + field;
            });
  }
}
