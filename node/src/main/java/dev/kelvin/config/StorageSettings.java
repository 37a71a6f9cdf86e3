package dev.kelvin.config;

import dev.kelvin.space.DiskReserve;
import dev.kelvin.space.DiskSize;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The sizes of the log and the store, and the disk space that they leave free.
 *
 * @param walDirectory where the log of a new member is; empty for the data directory
 * @param logSegmentBytes size of one file of the Raft log
 * @param storeCacheBytes memory for blocks read from the store
 * @param storeMemtableBytes memory for written data that the store has not flushed
 * @param diskSize the space that the node was given
 * @param reserve usable disk space below which writes that add data are refused
 * @param quotaBytes limit for the store; 0 for none
 * @param compactsForSpace whether the history of a cluster that this node founds gives way to live
 *     data
 */
public record StorageSettings(
    Optional<Path> walDirectory,
    long logSegmentBytes,
    long storeCacheBytes,
    long storeMemtableBytes,
    DiskSize diskSize,
    DiskReserve reserve,
    long quotaBytes,
    boolean compactsForSpace) {}
