package dev.kelvin.app.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.cli.Main;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.testing.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Walks the help of etcd's three programs. Kelvin has each flag and command, or says otherwise. */
@NullMarked
@Tag("beside-others")
class EtcdHelpIT {
  private static final Pattern FLAG = Pattern.compile("(?m)^ +(?:(-[a-z]), )?(--[a-z][a-z0-9-]+)");
  private static final Pattern COMMANDS = Pattern.compile("(?m)^\\S.*[cC]ommands:?\n((  .*\n)+)");

  @BeforeAll
  static void findTools() {
    Stream.of("etcd", "etcdctl", "etcdutl").forEach(Tools::assumeOnPath);
  }

  private static String real(List<String> words) throws IOException {
    var process = new ProcessBuilder(words).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Returns all that Kelvin prints, and the warnings of a node that would start. */
  private static String own(List<String> words) {
    var args = words.toArray(String[]::new);
    if (words.getFirst().equals("etcdctl")) {
      var bytes = new ByteArrayOutputStream();
      var err = new PrintStream(bytes, true, StandardCharsets.UTF_8);
      var _ = Main.run(Commands.KELVIN, args, Map.of(), InputStream.nullInputStream(), bytes, err);
      return bytes.toString(StandardCharsets.UTF_8);
    }
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    return CommandLineParser.parse(args, new Console(Map.of(), out, out)).warning() + text;
  }

  private static List<String> with(List<String> words, String... more) {
    return Stream.concat(words.stream(), Stream.of(more)).toList();
  }

  private static List<String> flags(String help) {
    return FLAG.matcher(help)
        .results()
        .flatMap(flag -> Stream.concat(Stream.ofNullable(flag.group(1)), Stream.of(flag.group(2))))
        .filter(flag -> !flag.equals("-h") && !flag.equals("--help"))
        .toList();
  }

  private static boolean names(String text, String flag) {
    return Pattern.compile("(?<![a-z-])" + flag + "(?![a-z-])").matcher(text).find();
  }

  @Test
  void eachFlagOfEtcdHasAnEffectOrIsExplainedAtTheStart() throws IOException {
    var etcd = List.of("etcd");
    var help = own(with(etcd, "--help"));
    var theirs = real(with(etcd, "--help"));
    assertTrue(flags(theirs).size() > 100);
    var silent = new ArrayList<String>();
    for (var flag : flags(theirs)) {
      // One of the two is not the default.
      var said = own(with(etcd, flag + "=true")) + own(with(etcd, flag + "=false"));
      boolean explained =
          said.contains("without effect on Kelvin: " + flag + ". ")
              || said.contains(flag + ": there is no ");
      if (!names(help, flag) && !explained) {
        silent.add(flag);
      }
    }
    // Java always sets this option of sockets.
    assertEquals(List.of("--socket-reuse-address"), silent);
    var commands =
        Pattern.compile("(?m)^ +etcd ([a-z][a-z-]+)$").matcher(theirs).results().toList();
    assertEquals(2, commands.size());
    for (var command : commands) {
      assertTrue(own(with(etcd, command.group(1), "start")).contains("there is no etcd "));
    }
  }

  @ParameterizedTest
  @CsvSource({"etcdctl, 50", "etcdutl, 8"})
  void eachCommandAndFlagOfAToolIsThereOrNamed(String tool, int least) throws IOException {
    var missing = new ArrayList<String>();
    var manual = Files.readString(Path.of("../docs/cli.md"));
    var shared = tool.equals("etcdctl") ? flags(real(List.of(tool, "options"))) : List.<String>of();
    assertTrue(walk(List.of(tool), shared, manual, missing) >= least);
    assertEquals(List.of(), missing);
  }

  /** Returns the number of commands. The flags of a group are those of all its commands. */
  private static int walk(
      List<String> path, List<String> shared, String manual, List<String> missing)
      throws IOException {
    var theirs = real(with(path, "--help"));
    var ours = own(with(path, "--help"));
    var flags = Stream.concat(shared.stream(), flags(theirs).stream()).toList();
    var commands =
        COMMANDS
            .matcher(theirs)
            .results()
            .flatMap(section -> section.group(1).lines())
            .map(line -> line.strip().split(" ", 2)[0])
            .filter(command -> !command.equals("help"))
            .toList();
    if (!ours.startsWith("Usage: ") || !ours.contains(String.join(" ", path))) {
      missing.add(String.join(" ", path));
    } else if (commands.isEmpty()) {
      flags.stream()
          .filter(flag -> !names(ours, flag) && !manual.contains("`" + flag + "`"))
          .forEach(flag -> missing.add(path + " " + flag));
    }
    int count = 1;
    for (var command : commands) {
      count += walk(with(path, command), flags, manual, missing);
    }
    return count;
  }
}
