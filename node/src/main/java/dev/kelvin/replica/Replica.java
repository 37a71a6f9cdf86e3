package dev.kelvin.replica;

import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * One replica of the group, as the servers and the runtime use it. Every call returns at once.
 * Every callback runs exactly once, on the executor that the caller passed in. Callbacks of one
 * executor that are due at the same time are passed to it as one task.
 */
public interface Replica {
  /** Receives the outcome of a proposal. */
  interface Completion {
    void done(Outcome outcome);

    /**
     * The command was applied and has failed. Its payload is returned, so that a receiver that
     * proposes it again need not keep a copy meanwhile.
     */
    default void rejected(Outcome.Failed outcome, Supplier<byte[]> payload) {
      done(outcome);
    }

    /** As {@link #done}. A receiver whose executor must not block reads on another thread. */
    default void unread(Outcome.Unread outcome) {
      done(outcome.read());
    }

    void failed(Failure failure);

    /**
     * Whether nobody wants the outcome any more. The command is then applied without one, and the
     * proposal fails with {@link Failure#TIMEOUT}. Called on the applying thread.
     */
    default boolean abandoned() {
      return false;
    }

    /**
     * Returns the outcome, or a failure if there is no memory to keep it. Called on the applying
     * thread as soon as a response is built.
     */
    default Outcome charge(Outcome outcome) {
      return outcome;
    }
  }

  /** Is informed when a local read is linearizable. */
  interface Barrier {
    /**
     * This replica has applied everything that any node acknowledged before the barrier was
     * requested.
     */
    void reached();

    void failed(Failure failure);
  }

  /** Why a request has no outcome. */
  enum Failure {
    /** Certainly not carried out: this node or the leader has too many pending requests. */
    TOO_MANY_REQUESTS(ApiError.TOO_MANY_REQUESTS),
    /** Certainly not carried out: it would add data, and the leader's disk is short of space. */
    NO_SPACE(ApiError.NO_SPACE),
    /** Certainly not carried out: this follower can apply nothing until its disk has space. */
    DISK_FULL(ApiError.DISK_FULL),
    /** The request may have been carried out, or may not. */
    TIMEOUT(ApiError.TIMEOUT),
    /** Certainly not carried out: no leader accepted the request, or this member's writes hang. */
    NO_LEADER(ApiError.NO_LEADER),
    /** Certainly not carried out: the node is shutting down. */
    STOPPING(ApiError.STOPPED);

    private final ApiError error;

    Failure(ApiError error) {
      this.error = error;
    }

    /** The error that the client gets. */
    public ApiError error() {
      return error;
    }
  }

  /** Proposes a command that the node makes on its own behalf. */
  default void propose(CommandKind kind, byte[] payload, Executor executor, Completion completion) {
    propose(kind, Principal.NOBODY, payload, executor, completion);
  }

  /**
   * Proposes a command for the replicated log. If another member is the leader, the command is
   * forwarded to it. The command is refused if a member is too old to read it.
   *
   * @param client whose rights count when the command is applied
   * @param payload bytes of the request. They are not copied, so they must not be modified.
   */
  void propose(
      CommandKind kind, Principal client, byte[] payload, Executor executor, Completion completion);

  /** Calls back as soon as a local read is linearizable. */
  void barrier(Executor executor, Barrier barrier);

  /**
   * Starts a leadership transfer to a voter, if this replica is the leader. {@link #status} shows
   * the outcome.
   */
  void transferLeadership(long to);

  /** The random number in the headers of this process's commands. It is kept from clients. */
  long incarnation();

  /** View of the group, at most a tick old. */
  RaftStatus status();

  /** Whether a write that finds no room waits for a compaction, instead of being refused. */
  default boolean makesRoom() {
    return false;
  }

  /** Ticks of 10 ms since a leader was last known here; -1 if none ever was. */
  long leaderSilenceTicks();

  /**
   * @param full whether the disk has no space for the next entries, or for the leader's snapshot
   * @param hangs whether a write of the log takes much too long
   * @param leftBehind whether the others go on without this member for one of these reasons
   */
  record DiskTrouble(boolean full, boolean hangs, boolean leftBehind) {
    public static final DiskTrouble NONE = new DiskTrouble(false, false, false);
  }

  DiskTrouble diskTrouble();
}
