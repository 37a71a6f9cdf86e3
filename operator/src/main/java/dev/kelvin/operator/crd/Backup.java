package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code spec.backup}. What is not set has the default of {@code kelvin backup run}. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Backup(
    @JsonPropertyDescription("Where the backups are kept.") @Required BackupTarget target,
    @JsonPropertyDescription(
            "When to take a snapshot: the five fields of cron, @hourly, @daily (the default), @weekly or @monthly.")
        @Size(min = 1, max = 128)
        @Nullable String schedule,
    @JsonPropertyDescription("Time zone of the schedules, for example Europe/Berlin. Default: UTC.")
        @Size(min = 1, max = 64)
        @Nullable String timeZone,
    @JsonPropertyDescription(
            "How far back a restore can go, for example 36h or 7d. Default: what the destination remembers, or else all backups stay.")
        @Size(max = 16)
        @Pattern(NodeSettings.DURATION)
        @Nullable String retention,
    @JsonPropertyDescription("Whether to keep every change between the snapshots. Default: true.")
        @Nullable Boolean continuous,
    @JsonPropertyDescription(
            "When to restore the newest backup as a test: a schedule, or never. Default: @daily.")
        @Size(min = 1, max = 128)
        @Nullable String testSchedule,
    @JsonPropertyDescription(
            "Public keys of age. The backups are encrypted so that each of their private keys opens them. The single entry none switches encryption off. Default: the keys that the destination remembers.")
        @Size(min = 1, max = 16)
        @ValidationRule(
            value = "self.size() == 1 || !('none' in self)",
            message = "backup.recipients has public keys of age, or the single entry none")
        @Nullable List<@Pattern("^(age1[0-9a-z]+|none)$") String> recipients,
    @JsonPropertyDescription(
            "Secret with a private key of age, under the key identity. Without it, the test of an encrypted backup checks only that it is complete and undamaged.")
        @Size(min = 1, max = 253)
        @Pattern(Auth.SECRET)
        @Nullable String identitySecretName) {}
