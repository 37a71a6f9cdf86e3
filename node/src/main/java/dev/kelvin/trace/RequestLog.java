package dev.kelvin.trace;

import dev.kelvin.cli.output.Json;
import dev.kelvin.error.ApiError;
import dev.kelvin.owner.Work;
import dev.kelvin.request.Description;
import dev.kelvin.request.Texts;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Decides which requests get a line, and writes it. docs/request-log.md has the fields. */
public final class RequestLog {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** gRPC's codes after which a change may still take effect. */
  private static final Set<Integer> DOUBTFUL_CODES = Set.of(1, 2, 4, 13, 14);

  private static volatile RequestLog current = new RequestLog(RequestLogSettings.NONE, _ -> {});

  private final RequestLogSettings settings;
  private final Consumer<String> lines;

  /** An overloaded node must not spend its time on saying so. */
  private final LineBudget slowLines = new LineBudget();

  /** Whoever reaches a port can fail at a login or a change, and must not fill a disk with that. */
  private final LineBudget failedLines = new LineBudget();

  /** Nor must a user. The budgets go by the hash of its name, so that it hides few others. */
  private final List<LineBudget> refusedLines = Stream.generate(LineBudget::new).limit(64).toList();

  private RequestLog(RequestLogSettings settings, Consumer<String> lines) {
    this.settings = settings;
    this.lines = lines;
  }

  /**
   * Sets the log of this process.
   *
   * @param lines takes a line on any thread, and must not block
   */
  public static void install(RequestLogSettings settings, Consumer<String> lines) {
    current = new RequestLog(settings, lines);
  }

  public static RequestLog current() {
    return current;
  }

  public RequestLogSettings settings() {
    return settings;
  }

  /** The number of requests that got no line, because there were too many. */
  public long omittedLines() {
    return slowLines.omitted()
        + failedLines.omitted()
        + refusedLines.stream().mapToLong(LineBudget::omitted).sum();
  }

  void add(Trace trace) {
    long nanos = System.nanoTime() - trace.beginNanos;
    var reason = trace.loginRefused ? "login" : trace.subject.reason();
    if (reason != null) {
      if (isWithinBudget(trace)) {
        write(reason, trace, nanos);
      }
    } else if (!trace.stream
        && trace.subject.kind != Description.Kind.CLAIM
        && exceeds(nanos, settings.slowNanos())
        && slowLines.take()) {
      write("slow", trace, nanos);
    }
  }

  private boolean isWithinBudget(Trace trace) {
    if (trace.error == null && trace.answered && !trace.loginRefused) {
      return true;
    }
    var user = trace.user();
    if (trace.loginRefused || user.isEmpty()) {
      return failedLines.take();
    }
    return !outcome(trace).equals("refused")
        || refusedLines.get(Math.floorMod(user.hashCode(), refusedLines.size())).take();
  }

  private void write(String reason, Trace trace, long nanos) {
    var line = line(reason, trace, nanos);
    trace.usage.charge(Work.ofLine(line.length()));
    lines.accept(line);
  }

  /** Logs a batch that the store has applied if it was slow, and returns whether it was. */
  public boolean applied(int entries, long nanos) {
    boolean slow = exceeds(nanos, settings.slowApplyNanos());
    if (slow && slowLines.take()) {
      lines.accept(
          begin("slow")
              .always("call", "apply")
              .always("entries", entries)
              .always("duration_micros", nanos / 1000)
              .toString());
    }
    return slow;
  }

  private static boolean exceeds(long nanos, long limitNanos) {
    return limitNanos > 0 && nanos > limitNanos;
  }

  private static Json begin(String reason) {
    return new Json()
        .always("log", "request")
        .always("time", TIME.format(Instant.now()))
        .always("reason", reason);
  }

  private static String line(String reason, Trace trace, long nanos) {
    var subject = trace.subject;
    var line =
        begin(reason)
            .always("user", Texts.of(trace.user()))
            .always("address", trace.address.toString())
            .always("protocol", trace.protocol)
            .always("call", trace.call)
            .objects("keys", subject.keys, RequestLog::keys);
    if (subject.omittedKeys > 0) {
      line.always("omitted_keys", subject.omittedKeys);
    }
    if (!subject.names.isEmpty()) {
      line.object(
          "target",
          json ->
              new TreeMap<>(subject.names)
                  .forEach((field, name) -> json.string(field, Texts.of(name))));
    }
    if (trace.revision > 0) {
      line.always("revision", trace.revision);
    }
    return line.always("request_bytes", trace.requestBytes)
        .always("response_bytes", trace.responseBytes)
        .always("duration_micros", nanos / 1000)
        .always("outcome", outcome(trace))
        .string("error", trace.error == null ? "" : Texts.of(trace.error.text()))
        .toString();
  }

  private static void keys(Json json, Subject.Shown keys) {
    json.always("action", keys.action().name().toLowerCase(Locale.ROOT))
        .always("key", Texts.of(keys.key()))
        .string("end", Texts.of(keys.end()))
        .string("branch", keys.onFailure() ? "failure" : "");
  }

  private static String outcome(Trace trace) {
    var error = trace.error;
    if (error == null && trace.answered) {
      return trace.compareFailed ? "compare_failed" : "ok";
    }
    boolean doubtful =
        error == null
            || error.equals(ApiError.ANSWER_TOO_LONG)
            || (DOUBTFUL_CODES.contains(error.code()) && !ApiError.isNotCarriedOut(error.text()));
    if (doubtful && trace.subject.kind != Description.Kind.READ) {
      return "unknown";
    }
    return error == null ? "canceled" : "refused";
  }
}
