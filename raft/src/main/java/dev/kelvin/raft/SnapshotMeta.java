package dev.kelvin.raft;

/**
 * The position of a state machine's snapshot in the log.
 *
 * @param index index of the last entry that the snapshot contains
 * @param term term of that entry
 * @param membership membership as of that entry
 */
public record SnapshotMeta(long index, long term, Membership membership) {}
