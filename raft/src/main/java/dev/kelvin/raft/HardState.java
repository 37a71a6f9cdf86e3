package dev.kelvin.raft;

/**
 * The state that a replica must keep across restarts, in addition to its log.
 *
 * @param term latest term that the replica has seen
 * @param vote member that the replica voted for in that term; 0 for none
 * @param commit highest index known to be committed. It may lag behind the real commit index.
 */
public record HardState(long term, long vote, long commit) {
  public static final HardState EMPTY = new HardState(0, 0, 0);
}
