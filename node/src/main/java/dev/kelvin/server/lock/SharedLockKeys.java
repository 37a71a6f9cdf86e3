package dev.kelvin.server.lock;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when the key of a lock's caller is deleted. Calls with the same lease share a key, for
 * example when a client tries again after its deadline. If one of them deleted the key that another
 * holds, the lock would get a second holder. So only the last call at this node deletes a key, and
 * only if no call was told that it is first. Thread-safe.
 *
 * <p>A key that was deleted and created again is another. Create revisions tell them apart.
 */
final class SharedLockKeys {
  /** A call that waits for the deletion of its key. The methods are called on any thread. */
  interface Successor {
    /** The call can try to join again. */
    void deleted();

    /** The deletion goes on, and the call must not wait for it any longer. */
    void delayed(ApiError error);
  }

  private static final class Use {
    int calls;

    /** The latest key that a call has created or has waited with. */
    long ownedRevision;

    /** The latest key that a call has won with, or that is gone. */
    long settledRevision;

    /** Calls that wait for the deletion of the key; null unless that is in progress. */
    Set<Successor> successors;
  }

  private final Map<ByteString, Use> uses = new HashMap<>();

  /**
   * Counts a call that is about to put its key.
   *
   * @return false while the key is being deleted
   */
  synchronized boolean join(ByteString key, Successor call) {
    var use = uses.computeIfAbsent(key, _ -> new Use());
    if (use.successors != null) {
      use.successors.add(call);
      return false;
    }
    use.calls++;
    return true;
  }

  /** Forgets a call that could not join. */
  synchronized void withdraw(ByteString key, Successor call) {
    var use = uses.get(key);
    if (use != null && use.successors != null) {
      use.successors.remove(call);
    }
  }

  /** A call that has joined has created the key, or waits with it. */
  synchronized void own(ByteString key, long created) {
    var use = uses.get(key);
    use.ownedRevision = Math.max(use.ownedRevision, created);
  }

  /** A call that has joined has won with the key, or has found that it is gone. */
  synchronized void settle(ByteString key, long created) {
    var use = uses.get(key);
    use.settledRevision = Math.max(use.settledRevision, created);
  }

  /**
   * Ends a call that has joined.
   *
   * @param stays whether the caller keeps its place in the queue
   * @return the create revision of a key that the caller must delete, and then call {@link
   *     #deleted}; 0 for none
   */
  synchronized long part(ByteString key, boolean stays) {
    var use = uses.get(key);
    if (--use.calls > 0) {
      return 0;
    }
    if (stays || use.ownedRevision <= use.settledRevision) {
      uses.remove(key);
      return 0;
    }
    use.successors = new HashSet<>();
    return use.ownedRevision;
  }

  /** The deletion of a key has succeeded or failed. */
  void deleted(ByteString key) {
    Use use;
    synchronized (this) {
      use = uses.remove(key);
    }
    use.successors.forEach(Successor::deleted);
  }

  /** The deletion of a key has failed, and is repeated. */
  void delayed(ByteString key, ApiError error) {
    List<Successor> successors;
    synchronized (this) {
      successors = List.copyOf(uses.get(key).successors);
    }
    successors.forEach(call -> call.delayed(error));
  }
}
