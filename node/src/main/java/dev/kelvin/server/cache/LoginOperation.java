package dev.kelvin.server.cache;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import dev.kelvin.server.RequestHandler;

/**
 * A login of the JSON protocol. The requests after it wait for its answer. If it succeeds, they are
 * those of the user, until the connection ends or the password changes.
 */
final class LoginOperation extends JsonOperation {
  private final Connection connection;
  private final RequestHandler requests;
  private JsonRequest.Login login;

  LoginOperation(
      Connection connection, RequestHandler requests, JsonRequest request, int size, int held) {
    super(connection, request.id(), null, false, size, held);
    this.connection = connection;
    this.requests = requests;
    login = request.login();
  }

  @Override
  boolean alone() {
    return true;
  }

  @Override
  String name() {
    return "login";
  }

  @Override
  void begin() {
    requests.access().describeLogin(login.user(), trace());
    var error = requests.admission().admit(this, false);
    if (error != null) {
      refuse(error);
    } else {
      requests.admission().barrier(this, this::check);
    }
  }

  private void check() {
    var access = requests.access();
    var asked = login;
    login = null;
    access
        .authenticator()
        .login(
            access::state,
            asked.user(),
            asked.password(),
            new Authenticator.Receiver<>() {
              @Override
              public void done(Caller.LoggedIn user) {
                executor().execute(() -> succeed(user));
              }

              @Override
              public void refused(ApiError refusal) {
                executor().execute(() -> refuse(refusal));
              }
            });
  }

  private void succeed(Caller.LoggedIn user) {
    connection.client(user);
    trace().done();
    answer(TcpServerMeter.Result.OK, json -> json.writeStringField("user", user.user()));
  }
}
