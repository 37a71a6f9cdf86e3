package dev.kelvin.cli.history;

import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Decoding;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.history.VersionsRequest;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The command {@code history}: the versions of a key, or the changes below a prefix. */
@NullMarked
public final class HistoryListing {
  private static final Option SINCE =
      Option.value("--since", "DURATION|TIME|REVISION", "Only later changes, as in 1h or 7d.");
  private static final Option TO = Option.value("--to", "TIME|REVISION", "No later changes.");

  public static final List<Option> OPTIONS =
      List.of(
          PrefixRestore.PREFIX,
          SINCE,
          TO,
          Authors.AUTHOR,
          Option.value("--limit", "NUMBER", "The largest number of versions to show."),
          KeyArgument.ESCAPED);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final Session session;
  private final boolean ofPrefix;
  private final KeyArgument key;
  private final String user;
  private final long limit;
  private final Decoding decoding;
  private final Optional<Moment> since;
  private final Optional<Moment> to;
  private long afterRevision;
  private long shown;
  private int revisionWidth = 10;

  /** Reads the options. The key is among the given parameters, if there is one. */
  public HistoryListing(Given given, List<String> keys, Session session) {
    this.session = session;
    ofPrefix = given.has(PrefixRestore.PREFIX.name());
    if (ofPrefix != keys.isEmpty()) {
      throw new UsageException("give either KEY or --prefix PREFIX");
    }
    if (!ofPrefix && keys.getFirst().isEmpty()) {
      throw new UsageException("KEY must not be empty");
    }
    key = ofPrefix ? PrefixRestore.prefix(given) : KeyArgument.of(keys.getFirst(), given);
    decoding = Decoding.of(given);
    if (ofPrefix && decoding.isOn()) {
      throw new UsageException("--prefix shows no values; to decode them, give a KEY, or use diff");
    }
    user = Authors.wanted(given);
    limit = given.number("--limit");
    since =
        given.has(SINCE.name())
            ? Optional.of(History.moment(given, SINCE.name()))
            : Optional.empty();
    to = given.has(TO.name()) ? Optional.of(History.moment(given, TO.name())) : Optional.empty();
  }

  public static int run(Given given, Session session) throws IOException {
    return new HistoryListing(given, given.parameters(), session)
        .run(ClusterHistory.opener(session));
  }

  /** Returns the exit code. */
  public int run(HistorySource.Opener opener) throws IOException {
    long compactRevision;
    try (var source = opener.open(key.bytes(), since, to)) {
      afterRevision = since.map(moment -> revisionOrStart(moment, source)).orElse(0L);
      long lastRevision = to.map(source::revisionAt).orElse(Long.MAX_VALUE - 1);
      if (lastRevision < afterRevision) {
        throw new UsageException("--to must not be before --since");
      }
      compactRevision = ofPrefix ? events(source, lastRevision) : versions(source, lastRevision);
    }
    if (compactRevision > afterRevision && !isFull()) {
      session.out().flush();
      session.say("the history before revision " + compactRevision + " is compacted");
    }
    if (shown == 0) {
      key.sayIfDoubtful(session);
      if (!user.isEmpty()) {
        session.say("no such change is by a user of this name; --author takes no [cause]");
      }
      return Exit.NOT_FOUND;
    }
    return Exit.OK;
  }

  private static long revisionOrStart(Moment moment, HistorySource source) {
    try {
      return source.revisionAt(moment);
    } catch (ServerException e) {
      if (e.code() != ApiError.COMPACTED.code()) {
        throw e;
      }
      return 0;
    }
  }

  /** Returns the revision of the last compaction, as {@link #events} does. */
  private long versions(HistorySource source, long lastRevision) throws IOException {
    var request =
        VersionsRequest.newBuilder().setKey(key.bytes()).setBeforeRevision(lastRevision + 1);
    while (true) {
      var page = source.versions(request.build());
      show(page.getVersionsList(), page.getAuthors());
      page.getVersionsList()
          .forEach(version -> request.setBeforeRevision(version.getKv().getModRevision()));
      if (!page.getMore() || isFull() || request.getBeforeRevision() <= afterRevision) {
        return page.getCompactRevision();
      }
    }
  }

  private long events(HistorySource source, long lastRevision) throws IOException {
    var range = key.prefixRange();
    var request =
        EventsRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setAfterRevision(afterRevision)
            .setThroughRevision(lastRevision)
            .setUser(user);
    while (true) {
      var page =
          source
              .events(request.build())
              .orElseThrow(
                  () ->
                      new FailedException(
                          Exit.FAILURE,
                          "the release of "
                              + session.client().endpoint()
                              + " cannot list the changes of a prefix; upgrade the node"));
      show(page.getEventsList(), page.getAuthors());
      if (!page.hasNext() || isFull()) {
        return page.getCompactRevision();
      }
      request.setFrom(page.getNext());
    }
  }

  private boolean isFull() {
    return limit > 0 && shown == limit;
  }

  private void show(List<TimedVersion> versions, boolean authors) throws IOException {
    if (!authors && !user.isEmpty()) {
      throw Authors.notRecorded();
    }
    for (var version : versions) {
      revisionWidth =
          Math.max(revisionWidth, Long.toString(version.getKv().getModRevision()).length());
    }
    var row =
        "%1$-" + revisionWidth + "s  %2$-24s  %3$-6s  " + (authors ? "%4$-16s  %5$s" : "%5$s");
    for (var version : versions) {
      if (!isFull()
          && version.getKv().getModRevision() > afterRevision
          && (user.isEmpty() || version.getAuthor().getUser().equals(user))) {
        if (shown++ == 0 && !session.json()) {
          session.println(
              row.formatted("REVISION", "TIME", "ACTION", "AUTHOR", ofPrefix ? "KEY" : "VALUE"));
        }
        session.println(line(version, row));
      }
    }
  }

  private String line(TimedVersion version, String row) {
    var kv = version.getKv();
    var action = kv.getVersion() == 0 ? "delete" : kv.getVersion() == 1 ? "create" : "update";
    var time =
        version.getTimeMillis() == 0
            ? ""
            : TIME.format(Instant.ofEpochMilli(version.getTimeMillis()));
    if (session.json()) {
      var line =
          new Json()
              .always("action", action)
              .string("time", time)
              .object("kv", json -> Json.keyValue(json, kv));
      if (version.hasAuthor()) {
        line.object("author", json -> Authors.json(json, version.getAuthor()));
      }
      return line.toString();
    }
    var author = Authors.text(version.getAuthor());
    var object = decoding.indented(kv.getValue());
    var bare = object.isEmpty() ? kv : kv.toBuilder().clearValue().build();
    var last = ofPrefix ? Keys.cell(kv.getKey(), session) : History.value(bare, session);
    var line =
        row.formatted(
            kv.getModRevision(),
            time.isEmpty() ? "-" : time,
            action,
            author.isEmpty() ? "-" : author,
            last);
    var explanation = version.getAuthor().getExpiry().getExplanation();
    return (last.isEmpty() ? line.stripTrailing() : line)
        + (explanation.isEmpty() ? "" : "\n    " + explanation)
        + object.map(yaml -> "\n" + yaml).orElse("");
  }
}
