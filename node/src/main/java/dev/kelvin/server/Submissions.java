package dev.kelvin.server;

import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.replica.Replica;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.LeaseQuota;
import dev.kelvin.server.check.SpaceQuota;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import java.util.function.Supplier;

/** Passes checked requests to the replica, and answers them when they are applied. */
final class Submissions {
  private final Node node;
  private final Access access;
  private final SpaceQuota quota;
  private final LeaseQuota leases;

  Submissions(Node node, Access access, SpaceQuota quota, LeaseQuota leases) {
    this.node = node;
    this.access = access;
    this.quota = quota;
    this.leases = leases;
  }

  /**
   * Submits a request. The cluster refuses it if users or roles change before it is applied, or if
   * authentication is switched on. This node then identifies the client again, and submits the
   * request again if that succeeds.
   *
   * @param payload that of the write, and what is appended to it
   * @param cost bytes that the request takes of the space quota
   */
  void submit(Write write, byte[] payload, long cost, Exchange exchange) {
    var member = node.member();
    var kind = write.kind();
    var share = write.share();
    var refusal =
        member.isEmpty()
            ? null
            : leases.refusal(kind, member.get().reader(), share.tenant(), share.leases);
    if (refusal == null) {
      submit(client(exchange), kind, payload, cost, share, exchange);
    } else {
      exchange.refuse(refusal);
    }
  }

  private Principal client(Exchange exchange) {
    if (access.isOn()) {
      return access.rights(exchange.caller()).client();
    }
    // A certificate names an author even so. With the revision 0, the name has no right to keys.
    return exchange.caller() instanceof Caller.Named named && hasAuthors()
        ? new Principal(access.user(named), 0)
        : Principal.NOBODY;
  }

  private boolean hasAuthors() {
    return node.member()
        .filter(member -> Journals.hasAuthors(member.reader().journal()))
        .isPresent();
  }

  private void submit(
      Principal client,
      CommandKind kind,
      byte[] payload,
      long cost,
      Share share,
      Exchange exchange) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }

    var replica = member.get().replica();
    if (!replica.makesRoom() && !quota.takes(cost)) {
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
            Answers.guarded(exchange, () -> Answers.give(exchange, outcome));
          }

          @Override
          public void unread(Outcome.Unread outcome) {
            exchange.leaveWindow();
            share.store.finish(outcome, exchange);
          }

          @Override
          public void rejected(Outcome.Failed outcome, Supplier<byte[]> returned) {
            Answers.guarded(exchange, () -> repeatOrAnswer(outcome, returned));
          }

          private void repeatOrAnswer(Outcome.Failed outcome, Supplier<byte[]> returned) {
            var now = isOutdated(outcome.error()) ? client(exchange) : client;
            if (now.revision() > client.revision()) {
              submit(now, kind, returned.get(), cost, share, exchange);
            } else {
              Answers.give(exchange, outcome);
            }
          }

          @Override
          public void failed(Replica.Failure failure) {
            exchange.refuse(failure.error());
          }

          @Override
          public boolean abandoned() {
            return exchange.gone();
          }

          @Override
          public Outcome charge(Outcome outcome) {
            return exchange.charge(outcome);
          }
        });
  }

  private static boolean isOutdated(ApiError error) {
    return error.equals(ApiError.OLD_AUTH_REVISION) || error.equals(ApiError.USER_EMPTY);
  }
}
