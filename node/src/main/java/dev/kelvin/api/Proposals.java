package dev.kelvin.api;

import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.replica.Replica;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.CommandKind;
import dev.kelvin.store.Outcome;
import java.util.function.Consumer;

/** Passes checked requests to the replica, and answers them when they are applied. */
final class Proposals {
  /** Of a request whose client was identified before users or roles changed. */
  private static final Outcome OUTDATED = new Outcome.Failed(ApiError.OLD_AUTH_REVISION);

  private final Node node;
  private final Access access;
  private final SpaceQuota quota;

  Proposals(Node node, Access access, SpaceQuota quota) {
    this.node = node;
    this.access = access;
    this.quota = quota;
  }

  /**
   * Submits a request while authentication is off.
   *
   * @param cost bytes that the request takes of the space quota
   */
  void submit(CommandKind kind, byte[] payload, long cost, Exchange exchange) {
    submit(
        kind,
        Principal.NOBODY,
        payload,
        cost,
        exchange,
        outcome -> Answers.give(exchange, outcome));
  }

  /**
   * Submits a request of a user. If users or roles change before it is applied, the cluster refuses
   * it. This node then identifies the client again, and submits the request again if that succeeds.
   */
  void submitForUser(CommandKind kind, byte[] payload, long cost, Exchange exchange) {
    submitFor(client(exchange), kind, payload, cost, exchange);
  }

  private Principal client(Exchange exchange) {
    return access.rights(exchange.caller()).client();
  }

  private void submitFor(
      Principal client, CommandKind kind, byte[] payload, long cost, Exchange exchange) {
    submit(
        kind,
        client,
        payload,
        cost,
        exchange,
        outcome -> {
          var now = OUTDATED.equals(outcome) ? client(exchange) : client;
          if (now.revision() > client.revision()) {
            submitFor(now, kind, payload, cost, exchange);
          } else {
            Answers.give(exchange, outcome);
          }
        });
  }

  private void submit(
      CommandKind kind,
      Principal client,
      byte[] payload,
      long cost,
      Exchange exchange,
      Consumer<Outcome> then) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var replica = member.get().replica();
    if (!quota.takes(cost)) {
      quota.refuse(exchange, replica);
      return;
    }
    replica.propose(
        kind,
        client,
        payload,
        exchange.executor(),
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            Answers.guarded(exchange, () -> then.accept(outcome));
          }

          @Override
          public void failed(Replica.Failure failure) {
            exchange.refuse(failure.error());
          }
        });
  }
}
