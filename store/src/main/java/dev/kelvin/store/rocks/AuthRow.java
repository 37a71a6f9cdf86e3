package dev.kelvin.store.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.AuthState;
import dev.kelvin.store.model.UnknownFormatException;

/** The row with all users and roles. A store that has never had any does not have the row. */
public final class AuthRow {
  public static final byte[] KEY = RowFormat.meta("auth");

  private AuthRow() {}

  /**
   * @param row null if there is none
   */
  public static AuthState decode(byte[] row) {
    try {
      return row == null ? AuthState.NONE : AuthState.decode(row);
    } catch (InvalidProtocolBufferException e) {
      throw new UnknownFormatException("the store's row of users and roles is damaged");
    }
  }
}
