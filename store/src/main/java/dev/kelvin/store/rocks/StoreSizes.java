package dev.kelvin.store.rocks;

import org.jspecify.annotations.NullMarked;

/**
 * The disk space of a store. Data in memory count as if they were in files.
 *
 * @param totalBytes all files
 * @param inUseBytes all but the events that a compaction has removed
 * @param mergeBytes free space that the merges of files which run at once can need
 * @param deletionBytes further space that the deletion and compaction of all keys can need
 * @param unflushedBytes the part of the total that is in memory
 */
@NullMarked
public record StoreSizes(
    long totalBytes, long inUseBytes, long mergeBytes, long deletionBytes, long unflushedBytes) {}
