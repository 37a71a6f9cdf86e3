package dev.kelvin.app.options;

import dev.kelvin.config.StorageSettings;
import dev.kelvin.memory.MemorySizes;
import dev.kelvin.sizing.MemoryShares;
import dev.kelvin.space.DiskPlan;
import dev.kelvin.space.DiskReserve;
import dev.kelvin.space.DiskSize;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Parses the sizes of the log and the store. Those that are not set follow disk and memory. */
@NullMarked
final class StorageOptionParser {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  private final OptionParser options;
  private final long quotaBytes;
  private final DiskSize diskSize;
  private final DiskPlan disk;
  private final Optional<Path> walDirectory;
  private final DiskPlan logDisk;

  StorageOptionParser(OptionParser options) {
    this.options = options;
    quotaBytes = options.size(ServerOption.QUOTA_BACKEND_BYTES, 0, 1024 * GIB);
    diskSize = diskSize(options);
    disk =
        DiskPlan.of(options.get(ServerOption.DATA_DIR, OptionParser::path), diskSize, quotaBytes);
    walDirectory = options.get(ServerOption.WAL_DIR, OptionParser::optionalPath);
    // An older member keeps its log in the data directory, so the log must fit on both disks.
    logDisk =
        walDirectory
            .map(wal -> DiskPlan.of(wal, diskSize, quotaBytes))
            .filter(plan -> plan.totalBytes() < disk.totalBytes())
            .orElse(disk);
  }

  private static DiskSize diskSize(OptionParser options) {
    long bytes = options.get(ServerOption.DISK_SIZE, DiskSizeFile::parse);
    if (options.get(ServerOption.DISK_SIZE_FILE, String::isEmpty)) {
      return DiskSize.of(bytes);
    }
    var file =
        options.get(ServerOption.DISK_SIZE_FILE, text -> new DiskSizeFile(OptionParser.path(text)));
    return new DiskSize(bytes == DiskSize.ANY ? file.getAsLong() : bytes, file);
  }

  long logRetentionBytes() {
    return options
        .sizeOrAuto(ServerOption.LOG_RETENTION_SIZE, MIB, 1024 * GIB)
        .orElse(logDisk.logBytes());
  }

  StorageSettings parse(Optional<MemoryShares> givenMemory, boolean compactsForSpace) {
    // Whoever sets the heap may have left no room for larger caches.
    var memory =
        givenMemory.or(
            () -> HeapSize.isExplicit() ? Optional.empty() : Optional.of(MemorySizes.detect()));
    long segment =
        options.sizeOrAuto(ServerOption.LOG_SEGMENT_SIZE, MIB, GIB).orElse(logDisk.segmentBytes());
    long memtable =
        options
            .sizeOrAuto(ServerOption.STORE_MEMTABLE_SIZE, MIB, 64 * GIB)
            .orElse(
                Math.min(
                    disk.memtableBytes(),
                    memory.map(MemoryShares::memtableBytes).orElse(64 * MIB)));
    var reserve = options.sizeOrAuto(ServerOption.DISK_RESERVE, MIB, 1024 * GIB);
    return new StorageSettings(
        walDirectory,
        segment,
        options
            .sizeOrAuto(ServerOption.STORE_CACHE_SIZE, MIB, 1024 * GIB)
            .orElse(memory.map(MemoryShares::blockCacheBytes).orElse(64 * MIB)),
        memtable,
        diskSize,
        new DiskReserve(reserve.orElse(disk.reserveBytes(segment, memtable)), reserve.isPresent()),
        quotaBytes,
        compactsForSpace);
  }
}
