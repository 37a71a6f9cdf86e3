package dev.kelvin.raft;

/**
 * Thrown when a log lacks committed entries. Only damage to the disk of a member causes this. The
 * message says which member has them.
 */
public final class LostEntriesException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private LostEntriesException(String message) {
    super(message);
  }

  static LostEntriesException ofLeader(long follower, long commit, long last) {
    return new LostEntriesException(
        "member %016x has committed entry %d, but the log of this leader ends at %d: another member has lost entries. Keep the data of member %1$016x. To get its writes back, stop the others and recover the cluster from it; later writes are then lost"
            .formatted(follower, commit, last));
  }

  static LostEntriesException ofFollower(long commit, long last) {
    return new LostEntriesException(
        "this member has acknowledged entry %d, but its log ends at %d: it has lost entries; remove the member and join again with an empty directory"
            .formatted(commit, last));
  }
}
