package dev.kelvin.admin;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.Principal;
import dev.kelvin.datadir.Ids;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.OwnProposals;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Proposes changes of users on a node's own behalf. */
@NullMarked
public final class AuthProposals {
  private AuthProposals() {}

  /** Completes with the refusal or failure; empty if the change was made. */
  public static CompletableFuture<Optional<ApiError>> propose(
      Replica replica, Principal client, AuthCommand command) {
    return OwnProposals.propose(replica, CommandKind.AUTH, client, command);
  }

  /**
   * Adds a new secret to the command that switches authentication on, so that all members have it
   * before the first login.
   */
  public static AuthCommand withSecret(AuthCommand command) {
    return command.hasEnable()
        ? command.toBuilder().setClusterSecret(ByteString.copyFromUtf8(Ids.secret())).build()
        : command;
  }
}
