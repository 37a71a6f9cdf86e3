package dev.kelvin.backup.command;

import com.google.common.base.Strings;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.primary.Succession;
import dev.kelvin.backup.primary.Takeover;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.standby.Following;
import dev.kelvin.backup.standby.ForcedPromotion;
import dev.kelvin.backup.standby.Switchover;
import dev.kelvin.backup.storage.TimedTarget;
import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Terminal;
import dev.kelvin.client.Client;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Promotion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands of {@code kelvin standby}. */
@NullMarked
final class StandbyActions {
  /** The backup of an idle primary notes the time once a minute. */
  private static final int SILENCE_SECONDS = 150;

  /** How long a failover waits for a destination that sends nothing. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(30);

  /** The result of all commands. What does not apply to the role is null. */
  record Summary(
      String role,
      @Nullable String timeline,
      long epoch,
      long revision,
      @Nullable Instant time,
      @Nullable Double lagSeconds,
      @Nullable Boolean handedOver,
      @Nullable Long comparedRevision,
      @Nullable Point failover,
      @Nullable String home,
      @Nullable String homeEndpoint,
      @Nullable String reason,
      @Nullable String message) {}

  private StandbyActions() {}

  static int status(Session session, Output output) throws IOException {
    var cluster = Standing.of(session.client());
    var summary = summary(cluster);
    var lines = new LinkedHashMap<String, @Nullable Object>();
    lines.put("role", summary.role());
    lines.put("timeline", summary.timeline());
    lines.put("epoch", summary.epoch());
    lines.put("revision", summary.revision());
    lines.put("complete up to", summary.time());
    lines.put(
        "lag", summary.lagSeconds() == null ? null : "%.1f s".formatted(summary.lagSeconds()));
    lines.put(
        "primary", Boolean.TRUE.equals(summary.handedOver()) ? "demoted at this revision" : null);
    lines.put(
        "last equal digest",
        summary.comparedRevision() == null ? null : "revision " + summary.comparedRevision());
    lines.put("failover at", summary.failover());
    lines.put("home", summary.home());
    lines.put("home endpoint", summary.homeEndpoint());
    lines.put(
        "problem", summary.reason() == null ? null : summary.reason() + ": " + summary.message());
    lines.put("next step", advice(cluster));
    lines.values().removeIf(Objects::isNull);
    return output.success(
        summary,
        lines.entrySet().stream()
            .map(line -> "%-18s %s".formatted(line.getKey(), line.getValue()))
            .collect(Collectors.joining("\n")));
  }

  private static @Nullable String advice(Standing cluster) {
    if (cluster.state().getRecovered()) {
      return "the recovered cluster opens when kelvin backup run has reached its home; if that is lost, use kelvin standby promote --force";
    }
    if (cluster.status().getWithoutAgent()) {
      return "no backup agent works at the home, so standbys get nothing, and a failover would not fence this cluster; run kelvin backup run "
          + home(cluster);
    }
    if (cluster.isFenced()) {
      return cluster.progress().getReason().isEmpty() ? Takeover.fenced().getMessage() : null;
    }
    if (!cluster.status().getStored()) {
      return "the last changes of this cluster are in no backup yet; see that its kelvin backup run works";
    }
    return !cluster.isPrimary() && (!cluster.hasData() || cluster.lagSeconds() > SILENCE_SECONDS)
        ? "nothing arrives; see that kelvin standby follow runs here, and kelvin backup run at the primary"
        : null;
  }

  private static Summary summary(Standing cluster) {
    var state = cluster.state();
    var progress = cluster.progress();
    boolean behind = !cluster.isPrimary() && cluster.hasData();
    boolean troubled = !progress.getReason().isEmpty();
    return new Summary(
        state.getRole().name().toLowerCase(Locale.ROOT),
        cluster.hasData() ? cluster.timeline() : null,
        state.getEpoch(),
        cluster.position().getRevision(),
        behind ? cluster.point().time() : null,
        behind ? cluster.lagSeconds() : null,
        behind ? state.getHandedOver() : null,
        progress.getMatchedRevision() == 0 ? null : progress.getMatchedRevision(),
        state.getFailover().getRevision() == 0 ? null : pointOf(state.getFailover()),
        cluster.hasHome() ? home(cluster) : null,
        Strings.emptyToNull(state.getRecord().getEndpoint()),
        troubled ? progress.getReason() : null,
        troubled ? progress.getMessage() : null);
  }

  private static String home(Standing cluster) {
    return cluster.state().getRecord().getHome().getPlace();
  }

  private static Point pointOf(Failover failover) {
    return new Point(failover.getRevision(), Instant.ofEpochMilli(failover.getCompleteMillis()));
  }

  static int demote(Given given, Session session, Output output) throws IOException {
    var limit = Durations.parse("--wait", given.text("--wait"));
    var cluster = Switchover.demote(session.client(), limit);
    return output.success(
        summary(cluster),
        "Demoted at revision %d. The backup has all writes, so a standby can be promoted."
            .formatted(cluster.position().getRevision()));
  }

  static int follow(Context context) throws IOException {
    var timeline = context.options().text("--timeline");
    if (timeline.filter(id -> !id.matches("[0-9a-f]{16}")).isPresent()) {
      throw new UsageException(
          "--timeline: must be 16 hex digits, as kelvin backup list shows them");
    }
    var cluster =
        new Following(context.repository(), clients(context), log(context))
            .run(
                timeline.map(Timeline::numberOf).orElse(0L),
                Options.rootPassword(context.session()));
    return context.output().success(summary(cluster), "The cluster was promoted.");
  }

  private static Supplier<Client> clients(Context context) {
    return () -> context.session().newClient(context.given());
  }

  private static Consumer<String> log(Context context) {
    return text ->
        context.output().note(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + text);
  }

  static int promote(Context context) throws IOException {
    var given = context.given();
    boolean force = given.flag("--force");
    context.options().refuse(force ? Stream.of() : Stream.of("--yes"), "--force");
    var limit = Durations.parse("--wait", given.text("--wait"));
    var request =
        Promotion.newBuilder()
            .setEpoch(given.number("--epoch"))
            .setKeepRootPassword(given.flag("--keep-root-password"))
            .build();
    var client = context.session().client();
    var before = Standing.of(client);
    // A look at the record would fence the copy of a drill, and a failover would then open it.
    if (before.isPrimary() && !before.hasHome()) {
      return isPrimary(context, before);
    }
    if (before.status().getOwnRootPassword() && !request.getKeepRootPassword()) {
      context
          .output()
          .note(
              "after the promotion, root has only the primary's password; kelvin backup run at this site needs that one");
    }
    if (force) {
      return failOver(context, request, given.has("--wait") ? limit : SILENCE_LIMIT);
    }
    if (before.isPrimary()) {
      var cluster = RecordWatch.of(context.repository()).look(Site.of(client)).cluster();
      if (cluster.isPrimary()) {
        return isPrimary(context, cluster);
      }
    }
    var after = Switchover.promote(context.repository(), client, request, limit, log(context));
    return context
        .output()
        .success(
            summary(after),
            "Promoted at revision %d. Nothing is lost, and watches can resume."
                .formatted(after.position().getRevision()));
  }

  private static int isPrimary(Context context, Standing cluster) throws IOException {
    if (cluster.state().getEpoch() == 0) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          "this cluster is no standby; give the --endpoints of the standby");
    }
    return context.output().success(summary(cluster), "This cluster is the primary already.");
  }

  private static int failOver(Context context, Promotion request, Duration silenceLimit)
      throws IOException {
    var output = context.output();
    var client = context.session().client();
    var promotion = new ForcedPromotion(context.repository(), client, silenceLimit, log(context));
    var unchecked = promotion.catchUp();
    var standby = Standing.of(client);
    if (standby.isPrimary()) {
      return isPrimary(context, standby);
    }
    if (!standby.hasData()) {
      throw new BackupException(
          Reason.NO_BACKUP,
          "this standby has no copy of the data"
              + unchecked.map(why -> ": " + why.message()).orElse(""));
    }
    standby.nextEpoch(request);
    output.note(
        "this cluster has %s from timeline %s, which is %.0f s old"
            .formatted(standby.point(), standby.timeline(), standby.lagSeconds()));
    output.note(
        standby.isFenced()
            ? "it is fenced, so it takes nothing from the backup"
            : unchecked
                .map(why -> "the backup may have later changes: " + why.message())
                .orElse("the backup lists no later changes"));
    output.note(
        "a failover loses all later changes of keys, users, tenants and leases, fences the primary, and has all watchers start again");
    confirm(context.given(), "Fail over?");

    var forced = promotion.open(standby, request);
    forced
        .unrecorded()
        .ifPresent(
            why ->
                output.note(
                    "the old primary is not fenced yet (%s); stop its clients. kelvin backup run for this cluster fences it when the destination is back, unless a later promotion gets there first"
                        .formatted(why.message())));
    var failover = forced.primary().state().getFailover();
    return output.success(
        summary(forced.primary()),
        "Failed over with %s. The cluster takes writes, in the new timeline %s."
            .formatted(pointOf(failover), Timeline.idOf(failover.getSuccessorId())));
  }

  static int move(Context context) throws IOException {
    confirm(context.given(), "Move the record?");
    var site = Site.of(context.session().client());
    var cluster = site.standing();
    if (cluster.isPrimary() && cluster.hasHome()) {
      confirmAtHome(context, site, cluster.state().getRecord());
    }
    var place = context.repository().place();
    if (!new Takeover(RecordWatch.of(context.repository()), site).move()) {
      return context
          .output()
          .success(summary(site.standing()), "The home is %s already.".formatted(place));
    }
    return context
        .output()
        .success(
            summary(site.standing()),
            "The home is now %s. Give it to kelvin backup run and kelvin standby follow at all sites: a failover through the old one does not fence this cluster."
                .formatted(place));
  }

  /** A primary that has been replaced would otherwise leave the record that says so. */
  private static void confirmAtHome(Context context, Site site, PrimaryRecord record)
      throws IOException {
    try (var target = context.options().target(record.getHome().getPlace(), record.getEndpoint())) {
      var repository = context.repository();
      var timed =
          new Repository(
              new TimedTarget(target, SILENCE_LIMIT), repository.codec(), repository.work());
      var doubt = new Takeover(RecordWatch.of(timed), site).confirmPrimary();
      if (doubt.isPresent() && !context.given().flag("--force")) {
        throw new BackupException(
            Reason.NOT_HOME,
            "the home %s cannot confirm that this cluster is still the primary (%s); if no standby has taken over, add --force"
                .formatted(Succession.describeHome(record), doubt.get().message()));
      }
    }
  }

  private static void confirm(Given given, String question) throws IOException {
    if (given.flag("--yes")) {
      return;
    }
    if (!Terminal.isThere()) {
      throw new UsageException(
          "nothing was changed, because there is no terminal to ask; add --yes");
    }
    if (!Terminal.confirms(question)) {
      throw new FailedException(Exit.FAILURE, "not confirmed; nothing was changed");
    }
  }
}
