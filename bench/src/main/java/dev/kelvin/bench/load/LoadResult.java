package dev.kelvin.bench.load;

import dev.kelvin.bench.report.Table;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.AbstractHistogram;

/**
 * The results of a load run, from the measurement window after the warm-up.
 *
 * @param seconds the length of the window
 * @param done the number of calls without an error
 * @param errors the number of failed calls by status code; a read that found no key counts as
 *     {@code ABSENT}
 * @param lost the number of transactions whose comparison failed; they also count in {@code done}
 * @param unanswered the number of calls without an answer at the end of the run
 * @param latency the latency of the calls in {@code done}, in nanoseconds
 * @param serverCpuNanos the CPU time of all measured servers together; -1 if no servers are
 *     measured
 * @param residentBytes the memory of each measured server at the end of the window
 * @param ownCpuNanos the CPU time of the generator itself
 */
public record LoadResult(
    Op op,
    double seconds,
    long done,
    Map<String, Long> errors,
    long lost,
    long unanswered,
    AbstractHistogram latency,
    long serverCpuNanos,
    List<Long> residentBytes,
    long ownCpuNanos) {

  public double perSecond() {
    return done / seconds;
  }

  /** The CPU time of the servers per operation, in microseconds; NaN if it was not measured. */
  public double serverCpuMicros() {
    return serverCpuNanos < 0 || done == 0 ? Double.NaN : serverCpuNanos / 1e3 / done;
  }

  public double ownCpuMicros() {
    return done == 0 ? Double.NaN : ownCpuNanos / 1e3 / done;
  }

  /** A percentile of the latency, in milliseconds. */
  public double millis(double percentile) {
    return latency.getValueAtPercentile(percentile) / 1e6;
  }

  LoadResult withUnanswered(long calls) {
    return new LoadResult(
        op,
        seconds,
        done,
        errors,
        lost,
        calls,
        latency,
        serverCpuNanos,
        residentBytes,
        ownCpuNanos);
  }

  public long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  /** For a measurement that has no row for failures. Its other numbers would hide them. */
  public LoadResult requireNoFailure() {
    if (failed() > 0) {
      throw new IllegalStateException("calls failed: " + errors);
    }
    return this;
  }

  public String json() {
    var json = new StringBuilder();
    json.append("{\"op\":\"").append(op.name().toLowerCase(java.util.Locale.ROOT)).append('"');
    number(json, "seconds", seconds);
    json.append(",\"operations\":").append(done);
    number(json, "perSecond", perSecond());
    number(json, "p50Millis", millis(50));
    number(json, "p90Millis", millis(90));
    number(json, "p99Millis", millis(99));
    number(json, "p999Millis", millis(99.9));
    number(json, "maxMillis", latency.getMaxValue() / 1e6);
    number(json, "serverCpuMicrosPerOperation", serverCpuMicros());
    number(json, "generatorCpuMicrosPerOperation", ownCpuMicros());
    json.append(",\"residentBytes\":").append(residentBytes.toString().replace(" ", ""));
    json.append(",\"comparisonsLost\":").append(lost);
    json.append(",\"unanswered\":").append(unanswered);
    json.append(",\"errors\":{");
    var separator = "";
    for (var error : errors.entrySet()) {
      json.append(separator).append('"').append(error.getKey()).append("\":");
      json.append(error.getValue());
      separator = ",";
    }
    return json.append("}}").toString();
  }

  private static void number(StringBuilder json, String name, double value) {
    json.append(",\"").append(name).append("\":");
    json.append(Double.isFinite(value) ? Table.plain(value, 4) : "null");
  }
}
