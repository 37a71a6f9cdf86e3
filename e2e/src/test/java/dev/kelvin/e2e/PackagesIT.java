package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive and the Debian package of what is built, on machines without Java. */
@Tag(Kubernetes.BEFORE_SHARED)
class PackagesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** All files but those that every program or every installation changes. */
  private static final String FILES =
      "find / -xdev -regex \"/\\(proc\\|tmp\\|var/cache\\|var/lib/dpkg\\|var/log\\)\" -prune -o"
          + " -print";

  private static final Shell SHELL = new Shell(Path.of("/dev/null"));

  @TempDir static Path packages;

  @BeforeAll
  static void build() {
    SHELL.run("scripts/package " + packages);
  }

  private static Path file(String ending) throws IOException {
    try (var files = Files.list(packages)) {
      return files.filter(f -> f.toString().endsWith(ending)).findFirst().orElseThrow();
    }
  }

  private static void awaitValue(Machine machine, String kelvin, String expected) {
    Await.until(
        "a value",
        PATIENCE,
        () -> machine.attempt(kelvin + " get greeting --value-only").output(),
        value -> value.equals(expected + "\n"));
  }

  @Test
  @Tag("release")
  void theSameBuildGivesTheSamePackages(@TempDir Path again) {
    SHELL.run("scripts/package " + again);
    SHELL.run("diff -r %s %s".formatted(packages, again));
  }

  @Test
  void aDebianMachineRunsTheServiceAndKeepsOnlyItsDataAfterwards() throws Exception {
    try (var machine = new Machine()) {
      // In the place of systemd, which the service tells that it serves.
      machine.start(
          "root",
          "perl -MSocket -e \"socket(S, AF_UNIX, SOCK_DGRAM, 0);"
              + " bind(S, pack_sockaddr_un(q(/tmp/notify))); recv(S, \\$_, 99, 0); print\""
              + " >/tmp/notified");
      machine.run("until test -S /tmp/notify; do sleep 0.1; done");
      var before = machine.run(FILES).lines().collect(Collectors.toSet());
      machine.copy(file(".deb"), "/tmp/kelvin.deb");
      machine.run("dpkg --install /tmp/kelvin.deb");
      machine.run("test -f /usr/lib/kelvin/kelvin.aot");
      machine.run("test -s /usr/share/man/man1/kelvin.1");
      assertTrue(machine.run("kubectl_complete-kelvin con").startsWith("console"));
      machine.run("/usr/lib/kelvin/jre/bin/java --describe-module jdk.httpserver");
      machine.run(
          "bash -c \". /usr/share/bash-completion/completions/kelvin && complete -p kelvin\"");

      var unit = machine.run("cat /usr/lib/systemd/system/kelvin.service");
      var command = unit.split("\nExecStart=", 2)[1].lines().findFirst().orElseThrow();
      machine.start("root", "export NOTIFY_SOCKET=/tmp/notify; exec " + command);
      Await.until(
          "the service is ready",
          PATIENCE,
          () -> machine.attempt("cat /tmp/notified").output(),
          said -> said.equals("READY=1"));
      assertEquals("OK\n", machine.run("kelvin put greeting hello"));
      awaitValue(machine, "kelvin", "hello");

      machine.run("kill $(pidof java) && while pidof java; do sleep 0.1; done");
      machine.run("dpkg --purge kelvin");
      var left = machine.run(FILES).lines().filter(f -> !before.contains(f)).toList();
      assertTrue(left.contains("/var/lib/kelvin/identity"), left.toString());
      assertTrue(left.stream().allMatch(f -> f.startsWith("/var/lib/kelvin")), left.toString());
    }
  }

  /** And with the data of the first release. */
  @Test
  void anybodyRunsTheArchiveFromAnyDirectory(@TempDir Path released) throws Exception {
    var archive = file(".tar.gz");
    var directory = archive.getFileName().toString().replace(".tar.gz", "");
    try (var machine = new Machine()) {
      machine.copy(archive, "/tmp/kelvin.tar.gz");
      machine.run("mkdir -m 777 \"/srv/some one\"");
      machine.run("nobody", "tar xzf /tmp/kelvin.tar.gz -C \"/srv/some one\"");
      var kelvin = "\"/srv/some one/%s/bin/kelvin\"".formatted(directory);

      SHELL.run(
          "cd %s && \"$JAVA_HOME/bin/jar\" xf %s"
              .formatted(
                  released,
                  Project.ROOT.resolve("integration/src/test/resources/released/8a728fc.zip")));
      machine.copy(released, "/tmp/released");
      machine.run("chmod -R a+rwX /tmp/released");
      machine.run("nobody", kelvin + " inspect /tmp/released/f5");
      machine.run("nobody", kelvin.replace("bin/", "bin/kubectl-") + " ctl --help");

      machine.start(
          "nobody",
          "cd /tmp && %s server --data-dir=new --bootstrap --from-snapshot=released/snapshot.db"
              .formatted(kelvin));
      Await.until(
          "the keys of the snapshot",
          PATIENCE,
          () -> machine.attempt(kelvin + " get --prefix \"\" --count-only"),
          said -> said.exit() == 0 && !said.output().equals("0\n"));
      machine.run("nobody", kelvin + " put greeting hello");
      awaitValue(machine, kelvin, "hello");

      machine.run("nobody", "mkdir /tmp/backups");
      machine.run("nobody", kelvin + " backup save file:///tmp/backups");
      machine.run("nobody", kelvin + " backup verify file:///tmp/backups");
    }
  }
}
