package dev.kelvin.process;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.testing.Finished;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The releases of etcd that data are taken from. Their programs are on {@code PATH}, or in a
 * directory of {@code OLD_ETCDS}, which has the same form. A test is skipped without them.
 */
enum EtcdRelease {
  V3_5("3.5"),
  V3_6("3.6"),
  V3_7("3.7");

  private final String version;

  EtcdRelease(String version) {
    this.version = version;
  }

  Path program(String name) {
    return Stream.of("OLD_ETCDS", "PATH")
        .map(variable -> System.getenv().getOrDefault(variable, ""))
        .flatMap(directories -> Stream.of(directories.split(File.pathSeparator)))
        .map(directory -> Path.of(directory, "etcd").toAbsolutePath())
        .filter(this::isServer)
        .findFirst()
        .orElseGet(() -> abort("etcd " + version + " is neither in OLD_ETCDS nor on PATH"))
        .resolveSibling(name);
  }

  EtcdProcess server(Path parent, String name) {
    return new EtcdProcess(program("etcd"), parent, name);
  }

  private boolean isServer(Path file) {
    return Files.isRegularFile(file)
        && Finished.run(new ProcessBuilder(file.toString(), "--version"))
            .out()
            .startsWith("etcd Version: " + version + ".");
  }
}
