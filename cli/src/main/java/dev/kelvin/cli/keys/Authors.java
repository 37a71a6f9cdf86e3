package dev.kelvin.cli.keys;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.LeaseHolder;
import dev.kelvin.text.Bytes;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Formats who made a change. */
@NullMarked
public final class Authors {
  public static final Option AUTHOR =
      Option.value("--author", "USER", "Only the changes of this user.");

  private Authors() {}

  /** Returns an empty text without the option. */
  public static String wanted(Given given) {
    var user = given.text(AUTHOR.name());
    if (given.has(AUTHOR.name()) && (user.isEmpty() || given.values(AUTHOR.name()).size() > 1)) {
      throw new UsageException("--author: give the name of one user");
    }
    return user;
  }

  public static FailedException notRecorded() {
    return new FailedException(
        Exit.FAILURE, "--author: " + ApiError.OLD_FORMAT.text().replace("kelvin: ", ""));
  }

  /** Returns an empty text for a request of nobody. */
  public static String text(Author author) {
    var user = Bytes.readable(author.getUserBytes());
    var cause =
        switch (author.getCause()) {
          case REQUEST, UNRECOGNIZED -> "";
          case LEASE_EXPIRY -> "[expiry]";
          case LEASE_REVOCATION -> "[revocation]";
          case UNDO -> "[undo]";
          case MIGRATION -> "[migration]";
        };
    return user + cause;
  }

  public static void json(Json json, Author author) {
    json.always("user", author.getUser())
        .always("cause", author.getCause().name().toLowerCase(Locale.ROOT));
    if (author.hasExpiry()) {
      json.object("expiry", inner -> json(inner, author.getExpiry()));
    }
  }

  private static void json(Json json, LeaseExpiry expiry) {
    json(json, expiry.getLease(), expiry.getTtlSeconds(), expiry.getHolder())
        .always("reason", expiry.getReason().name().toLowerCase(Locale.ROOT))
        .always("idle_millis", expiry.getIdleMillis())
        .always("wait_millis", expiry.getWaitMillis())
        .always("leaderless_millis", expiry.getLeaderlessMillis())
        .always("explanation", expiry.getExplanation());
  }

  public static Json json(Json json, long lease, long ttlSeconds, LeaseHolder holder) {
    return json.always("lease", lease)
        .always("ttl_seconds", ttlSeconds)
        .always("user", holder.getUser())
        .always("address", holder.getAddress())
        .always("member", holder.getMember());
  }
}
