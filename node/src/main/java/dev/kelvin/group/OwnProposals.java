package dev.kelvin.group;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Proposes commands on a node's own behalf. */
@NullMarked
public final class OwnProposals {
  private OwnProposals() {}

  /** Completes with the refusal or failure; empty if the command took effect. */
  public static CompletableFuture<Optional<ApiError>> propose(
      Replica replica, CommandKind kind, Principal client, MessageLite command) {
    var refusal = new CompletableFuture<Optional<ApiError>>();
    replica.propose(
        kind,
        client,
        command.toByteArray(),
        Runnable::run,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            refusal.complete(
                outcome instanceof Outcome.Failed(var error)
                    ? Optional.of(error)
                    : Optional.empty());
          }

          @Override
          public void failed(Replica.Failure failure) {
            refusal.complete(Optional.of(failure.error()));
          }
        });
    return refusal;
  }
}
