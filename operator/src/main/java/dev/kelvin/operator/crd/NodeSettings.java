package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/**
 * The field {@code spec.node}: options of {@code kelvin server}. Each component is the option with
 * the same name, in camel case, or a group of options. If a component is not set, the node uses its
 * own default.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeSettings(
    @JsonPropertyDescription(
            "Time between two heartbeats of the leader, for example 100ms (the default). It should be about a tenth of electionTimeout.")
        @Size(max = 16)
        @Pattern(DURATION)
        String heartbeatInterval,
    @JsonPropertyDescription(
            "Time without a heartbeat after which a new leader is elected, for example 1s (the default). Set a longer time if the network between zones is slow.")
        @Size(max = 16)
        @Pattern(DURATION)
        String electionTimeout,
    @JsonPropertyDescription(
            "Largest size of a request that changes data, for example 1.5MiB (the default).")
        @Size(max = 16)
        @Pattern(BYTES)
        String maxRequestBytes,
    @JsonPropertyDescription("Largest number of operations in a transaction. Default: 128.")
        @Min(1)
        @Max(1_000_000)
        Integer maxTxnOps,
    @JsonPropertyDescription(
            "What automatic compaction keeps: a time (periodic), a number of revisions (revision), or what fits beside the live data (space). Default: periodic with a retention. Without one, it is space for a cluster that was bootstrapped by 0.6.0 or later.")
        CompactionMode autoCompactionMode,
    @JsonPropertyDescription(
            "History that automatic compaction keeps: a time such as 30m, 1h or 1d, a number of hours, or a number of revisions. 0 keeps everything.")
        @Size(max = 16)
        @Pattern(RETENTION)
        String autoCompactionRetention,
    @JsonPropertyDescription(
            "Space quota of the store, for example 8GiB. Beyond it, the alarm NOSPACE is raised, and writes that add data are refused until somebody disarms it. With 0, the default, only the disk limits the store.")
        @Size(max = 16)
        @Pattern(BYTES)
        String quotaBackendBytes,
    @JsonPropertyDescription(
            "Size of one file of the Raft log, for example 64MiB. Default: that, or less on a small volume.")
        @Size(max = 16)
        @Pattern(BYTES)
        String logSegmentSize,
    @JsonPropertyDescription(
            "Largest size of the Raft log that is kept for members that lag, for example 256MiB. Default: that, or less on a small volume.")
        @Size(max = 16)
        @Pattern(BYTES)
        String logRetentionSize,
    @JsonPropertyDescription(
            "Size of the block cache of the store, for example 64MiB. Default: a share of the memory limit, or of the Kubernetes node's memory if there is no limit.")
        @Size(max = 16)
        @Pattern(BYTES)
        String storeCacheSize,
    @JsonPropertyDescription(
            "Size of the memtables of the store, for example 64MiB. Default: a share of the memory limit, or of the Kubernetes node's memory if there is no limit.")
        @Size(max = 16)
        @Pattern(BYTES)
        String storeMemtableSize,
    @JsonPropertyDescription(
            "Largest number of bytes a second for each snapshot to another member, for example 100MiB (the default).")
        @Size(max = 16)
        @Pattern(BYTES)
        String snapshotRate,
    @JsonPropertyDescription(
            "Free disk space for deletes and compaction, for example 256MiB. With less, writes that add data are refused. The default follows the volume and the store.")
        @Size(max = 16)
        @Pattern(BYTES)
        String diskReserve,
    @JsonPropertyDescription(
            "Time between two checks of a member's data for damage, for example 6h (the default). 0 turns them off.")
        @Size(max = 16)
        @Pattern(DURATION_OR_0)
        String corruptCheckTime,
    @JsonPropertyDescription(
            "Log level of the nodes: error, warn, info (the default), debug or trace.")
        LogLevel logLevel,
    @JsonPropertyDescription("Whether to write log lines as JSON. Default: false.") Boolean logJson,
    @JsonPropertyDescription(
            "What the audit log of the pods has beside refused logins and changes of users and members.")
        RequestLog requestLog) {
  private static final String PARTS = "([0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h|d))+";
  static final String DURATION = "^" + PARTS + "$";
  private static final String DURATION_OR_0 = "^(0|" + PARTS + ")$";
  private static final String RETENTION = "^([0-9]+|" + PARTS + ")$";
  static final String BYTES = "^[0-9]+(\\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$";

  /** Each component is the option whose name begins with {@code request-log}. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record RequestLog(
      @JsonPropertyDescription(
              "Requests that take longer are logged, for example 300ms (the default). 0 logs none.")
          @Size(max = 16)
          @Pattern(DURATION_OR_0)
          String slow,
      @JsonPropertyDescription(
              "Logs the writes of keys with these prefixes. * stands for all keys.")
          @Size(max = 64)
          @ValidationRule(value = NO_EMPTY_PREFIX, message = ALL_KEYS)
          List<String> writes,
      @JsonPropertyDescription("Logs the reads of keys with these prefixes. * stands for all keys.")
          @Size(max = 64)
          @ValidationRule(value = NO_EMPTY_PREFIX, message = ALL_KEYS)
          List<String> reads) {
    private static final String NO_EMPTY_PREFIX = "self.all(prefix, prefix != '')";
    private static final String ALL_KEYS = "a prefix must not be empty: '*' stands for all keys";
  }

  /** The names are the values of the node's option. */
  public enum CompactionMode {
    periodic,
    revision,
    space
  }

  /** The names are the values of the node's option. */
  public enum LogLevel {
    error,
    warn,
    info,
    debug,
    trace
  }
}
