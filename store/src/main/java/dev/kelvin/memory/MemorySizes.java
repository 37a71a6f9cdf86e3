package dev.kelvin.memory;

import com.sun.management.OperatingSystemMXBean;
import dev.kelvin.sizing.MemoryShares;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Finds out how much memory a node may use. */
public final class MemorySizes {
  private static final long MIB = 1 << 20;

  private MemorySizes() {}

  /** The sizes for the container or the machine of this process. */
  public static MemoryShares detect() {
    long visible =
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    return of(visible, machineBytes().orElse(visible));
  }

  /** A node has the limit of its container for itself, but shares a machine with others. */
  static MemoryShares of(long visibleBytes, long machineBytes) {
    boolean limited = visibleBytes < machineBytes - MIB;
    return new MemoryShares(
        limited
            ? visibleBytes
            : Math.min(visibleBytes, Math.clamp(visibleBytes / 8, 1024 * MIB, 8192 * MIB)));
  }

  private static OptionalLong machineBytes() {
    try {
      var total =
          Pattern.compile("MemTotal: +([0-9]+) kB")
              .matcher(Files.readString(Path.of("/proc/meminfo")));
      return total.find()
          ? OptionalLong.of(Long.parseLong(total.group(1)) << 10)
          : OptionalLong.empty();
    } catch (IOException notLinux) {
      return OptionalLong.empty();
    }
  }
}
