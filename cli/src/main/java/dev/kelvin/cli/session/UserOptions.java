package dev.kelvin.cli.session;

import dev.kelvin.client.Credentials;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The options for the user who logs in. They have the names of etcdctl. */
public final class UserOptions {
  /** Only etcdctl has it. */
  public static final Option TOKEN =
      Option.value("--auth-jwt-token", "TOKEN", "A token to use in place of a login.");

  private static final Option USER =
      Option.value(
          "--user",
          "NAME[:PASSWORD]",
          "User to log in as. Without PASSWORD, asks for it. Default: KELVIN_USER, or none.");
  private static final Option PASSWORD =
      Option.value("--password", "PASSWORD", "Password of the user. Default: KELVIN_PASSWORD.");

  public static final List<Option> ALL = List.of(USER, PASSWORD);

  private UserOptions() {}

  /**
   * Reads the options from the arguments, or else from the environment. The variables of etcdctl
   * count if neither of Kelvin's is set. They may be meant for another cluster, so nobody is asked
   * for a password that they lack.
   *
   * @return empty if no user is given
   * @throws UsageException if an option is invalid, or if the password is missing and nobody can be
   *     asked for it
   */
  public static Optional<Credentials> read(Given given, Map<String, String> environment) {
    boolean typed = ALL.stream().map(Option::name).anyMatch(given::has);
    boolean own = ALL.stream().map(Variables::of).anyMatch(environment::containsKey);
    var user = named(given, own ? environment : Variables.ofEtcdctl(environment));
    if (typed && user.isEmpty()) {
      throw new UsageException("--user: must be NAME or NAME:PASSWORD, and NAME is empty");
    }
    return user.filter(found -> typed || own || !found.password().isEmpty())
        .map(found -> withPassword(found).orElseThrow(() -> unasked(found.name())));
  }

  /**
   * Reads the options and variables of etcdctl. Scripts name a user also for clusters without
   * users. So there is no login if the password is missing and nobody can be asked for it.
   */
  static Optional<Credentials> ofEtcdctl(
      Given given, Map<String, String> variables, Consumer<String> warn) {
    var token = given.text(TOKEN.name());
    if (!token.isEmpty()) {
      return Optional.of(Credentials.ofToken(token));
    }
    var user = named(given, variables);
    var complete = user.flatMap(UserOptions::withPassword);
    if (user.isPresent() && complete.isEmpty()) {
      warn.accept("--user has no effect without a password");
    } else if (user.isEmpty() && !Variables.text(PASSWORD, given, variables).isEmpty()) {
      warn.accept("--password has no effect without --user");
    }
    return complete;
  }

  /** Returns the user that is given, whose password can be empty. */
  private static Optional<Credentials> named(Given given, Map<String, String> variables) {
    var user = Variables.text(USER, given, variables);
    // As with etcdctl, a colon belongs to the name if there is an option for the password.
    int colon = given.text(PASSWORD.name()).isEmpty() ? user.indexOf(':') : -1;
    var name = colon < 0 ? user : user.substring(0, colon);
    var password =
        colon < 0 ? Variables.text(PASSWORD, given, variables) : user.substring(colon + 1);
    return name.isEmpty() ? Optional.empty() : Optional.of(new Credentials(name, password));
  }

  /** Asks for the password if it is missing. Returns empty if nobody can be asked. */
  private static Optional<Credentials> withPassword(Credentials user) {
    return user.password().isEmpty()
        ? Terminal.password("Password of " + user.name() + ": ")
            .map(password -> new Credentials(user.name(), password))
        : Optional.of(user);
  }

  private static UsageException unasked(String name) {
    return new UsageException(
        "there is no terminal to ask for the password of "
            + name
            + ": use --user NAME:PASSWORD, --password or KELVIN_PASSWORD");
  }
}
