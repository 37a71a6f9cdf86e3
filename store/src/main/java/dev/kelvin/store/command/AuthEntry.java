package dev.kelvin.store.command;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.raft.Entry;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A log entry that concerns users, read without applying it. */
@NullMarked
public record AuthEntry(Principal client, AuthCommand command) {
  /** Returns empty for all other entries, at the cost of a comparison. */
  public static Optional<AuthEntry> of(Entry entry) {
    if (!CommandCodec.hasKind(entry.data(), CommandKind.AUTH)) {
      return Optional.empty();
    }
    var command = CommandCodec.standard().decode(entry.data());
    try {
      return Optional.of(new AuthEntry(command.client(), AuthCommand.parseFrom(command.payload())));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /** Returns the users after this entry. */
  public AuthState applyTo(AuthState state) {
    return state.admin(client) == null ? AuthChanges.apply(state, command).state() : state;
  }
}
