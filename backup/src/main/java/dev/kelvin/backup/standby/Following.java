package dev.kelvin.backup.standby;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.auth.AuthState;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.history.Guard;
import dev.kelvin.proto.standby.Demotion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The loop of {@code kelvin standby follow}. */
@NullMarked
public record Following(Repository repository, Supplier<Client> clients, Consumer<String> log) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /** A change of users can refuse a single login. */
  private static final int MAX_REFUSALS = 3;

  /**
   * Returns when the cluster is promoted.
   *
   * @param timelineId the timeline that somebody has asked for; or 0
   * @param rootPassword with which the clients log in, if they do so as root
   */
  public Standing run(long timelineId, Optional<String> rootPassword) throws IOException {
    var watch = RecordWatch.of(repository);
    try (var client = clients.get()) {
      becomeStandby(watch, Site.of(client));
    }
    var scope = new Replicator.Scope(timelineId, true);
    var said = "";
    int refusals = 0;
    while (true) {
      // A new client reads the certificates again.
      try (var client = clients.get()) {
        var replicator = new Replicator(repository, watch, client, clients, scope, log);
        while (true) {
          var round = replicator.step();
          refusals = 0;
          if (round.standby().isPrimary()) {
            return round.standby();
          }
          rootPassword.ifPresent(password -> keep(password, round.standby(), client));
          var following = "following timeline " + round.standby().timeline();
          said =
              say(
                  round
                      .trouble()
                      .map(Condition::message)
                      .orElse(round.current() ? following : said),
                  said);
          Uninterruptibles.sleepUninterruptibly(
              round.current() || round.trouble().isPresent()
                  ? POLL_INTERVAL
                  : POLL_INTERVAL.dividedBy(4));
        }
      } catch (ServerException e) {
        if (e.code() != ServerException.UNAVAILABLE && ++refusals == MAX_REFUSALS) {
          throw e;
        }
        said = say(Condition.of(e).message(), said);
      } catch (NoEndpointException e) {
        said = say(Condition.of(e).message(), said);
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }

  private String say(String text, String last) {
    if (!text.equals(last)) {
      log.accept(text);
    }
    return text;
  }

  /**
   * A standby whose primary has enabled authentication must outlast a change of root's password.
   */
  private static void keep(String rootPassword, Standing standby, Client client) {
    if (!standby.status().getOwnRootPassword()
        && standby.status().getHistory().getGuard() == Guard.USERS) {
      client.call(
          Method.USER_CHANGE_PASSWORD,
          AuthUserChangePasswordRequest.newBuilder()
              .setName(AuthState.ROOT)
              .setPassword(rootPassword)
              .build());
    }
  }

  /** A primary changes its role only if the target is fit, so a mistyped one does no harm. */
  private void becomeStandby(RecordWatch watch, Site site) throws IOException {
    if (!site.standing().isPrimary()) {
      return;
    }
    var cluster = watch.look(site).cluster();
    if (!cluster.isPrimary()) {
      return;
    }
    var ids = repository.timelines().stream().map(Timeline::id).toList();
    if (cluster.hasHome() || ids.equals(List.of(cluster.timeline()))) {
      throw new BackupException(
          Reason.NOT_DEMOTED,
          "this cluster is the primary; give the --endpoints of the standby, or run kelvin standby demote first");
    }
    watch.records().requireConditions();
    // Some buckets cannot list from a name on.
    repository.changesFrom(cluster.timeline(), 1);
    site.demote(Demotion.newBuilder().setIfNew(true).build());
  }
}
