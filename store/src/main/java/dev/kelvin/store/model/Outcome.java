package dev.kelvin.store.model;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;

/** The result of a command or a read. */
public sealed interface Outcome {
  /**
   * @param response response of the API; its header has only the revision, and the server adds the
   *     rest
   */
  record Done(MessageLite response) implements Outcome {}

  /**
   * A put without previous value. This is the most frequent result, so no message is built for it.
   */
  record PutDone(long revision) implements Outcome {}

  /**
   * A request took effect, but the keys of its response are too many to be read at once. They can
   * be read as with any cursor. The {@link #outcome} is then the response with a {@link Gap} for
   * each range, and no piece spans two of them. Whoever gets this must close it.
   */
  non-sealed interface Unread extends Outcome, RangeCursor {
    /**
     * Reads the whole response instead, and closes this. This can take long.
     *
     * @return {@link Done}, or {@link Failed} if the response is lost
     */
    Outcome read();
  }

  /** A change of users or roles took effect, or was not needed. */
  record AuthDone(long revision) implements Outcome {}

  /** A {@link dev.kelvin.store.command.LeaseCommand} took effect. */
  record LeaseCommandDone() implements Outcome {}

  /** A member change took effect, now or, if it was repeated, earlier. */
  record MemberDone(Member member, ClusterState cluster) implements Outcome {}

  /**
   * The request was refused and changed nothing. With {@link ApiError#ANSWER_TOO_LONG}, however, it
   * took effect and only its response is missing.
   */
  record Failed(ApiError error) implements Outcome {}
}
