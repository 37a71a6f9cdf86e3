package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import com.google.gson.JsonParser;
import dev.kelvin.backup.writer.SteppedWriter;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each restore from a target that was damaged at random is right, or is refused. */
@Tag("slow")
class DamagedTargetIT {
  private static final int SEEDS = Integer.getInteger("kelvin.damage.seeds", 40);
  private static final Pattern TIME = Pattern.compile("\\d{8}T\\d{6}\\.\\d{3}Z");
  private static final Pattern THROUGH = Pattern.compile("(?:[^_]+_(?=.*_.*_.*_))?(\\d+)\\..*");
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @TempDir static Path shared;

  /** The cluster's state after a write, and a time at which it had that state. */
  private record Step(State state, Instant time) {}

  private static final List<Step> STEPS = new ArrayList<>();

  /** The states of the future that the cluster had before it was set back. */
  private static final List<Step> ABANDONED = new ArrayList<>();

  private static Backup whole;
  private static Backup olderDisk;
  private static Backup stranger;
  private static int right;
  private static int refused;

  @TempDir Path directory;

  private static Backup target(String name, Nodes nodes) throws IOException {
    return Backup.inDirectory(shared.resolve(name), nodes.endpoints());
  }

  private static Path root(Backup backup) {
    return backup.directory().resolve("target");
  }

  @BeforeAll
  static void writeTargets() throws Exception {
    var random = new Random(1);
    try (var nodes = new Nodes(shared, 1)) {
      stranger = target("stranger", nodes);
      write(nodes, stranger, 6, random, new ArrayList<>());
    }
    try (var nodes = new Nodes(shared, 1)) {
      whole = target("whole", nodes);
      olderDisk = target("older", nodes);
      write(nodes, whole, 5, random, STEPS);
      try (var writer = new SteppedWriter(root(whole), nodes.client)) {
        writer.merge();
      }
      nodes.copyDiskTo(shared.resolve("disk"));
      Backup.copy(root(whole), root(olderDisk));
      write(nodes, olderDisk, 13, random, ABANDONED);
      nodes.setBackTo(shared.resolve("disk"));
      write(nodes, whole, 11, random, STEPS);
    }
    assertEquals("", whole.run("verify").err());
    assertEquals(STEPS.getLast().state, whole.restore());
    for (var step : List.of(STEPS.getFirst(), STEPS.get(5), STEPS.get(12))) {
      assertEquals(step.state, whole.restore("--at=" + step.time));
    }
  }

  private static void write(Nodes nodes, Backup backup, int count, Random random, List<Step> steps)
      throws IOException {
    try (var writer = new SteppedWriter(root(backup), nodes.client)) {
      for (int i = 1; i <= count; i++) {
        var txn = TxnRequest.newBuilder();
        for (int key = random.nextInt(6); key < 6; key += 1 + random.nextInt(3)) {
          txn.addSuccessBuilder()
              .setRequestPut(Nodes.putRequest("key" + key, "v" + random.nextInt()));
        }
        nodes.client.call(Method.TXN, txn.build());
        // Some snapshots and parts end before the mark of their last write.
        if (random.nextInt(3) == 0) {
          writer.upload();
        }
        if (i % 4 == 0) {
          writer.snapshot();
        }
        nodes.awaitMark();
        steps.add(new Step(nodes.state(), Instant.now()));
        if (i == count || random.nextInt(4) > 0) {
          writer.upload();
        }
      }
    }
  }

  static IntStream seeds() {
    return IntStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRestoreIsRightOrRefused(int seed) throws IOException {
    var random = new Random(Hashing.murmur3_128().hashInt(seed).asLong());
    var backup = Backup.inDirectory(directory, whole.endpoints());
    Backup.copy(root(whole), root(backup));
    var damages = new ArrayList<String>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      damages.add(damage(backup, random));
    }
    var wanted = STEPS.get(random.nextInt(STEPS.size()));
    check(backup, damages, STEPS.getLast());
    check(backup, damages, wanted, "--at=" + wanted.state.revision());
    wanted = STEPS.get(random.nextInt(STEPS.size()));
    check(backup, damages, wanted, "--at=" + wanted.time);
  }

  @AfterAll
  static void neitherOutcomeIsRare() {
    assertTrue(
        right > refused / 2 && refused > right / 20, right + " right, " + refused + " refused");
  }

  private static List<Path> objects(Backup backup) throws IOException {
    return backup.files("").stream()
        .filter(file -> file.toString().matches(".*/(full|changes)/.+"))
        .toList();
  }

  private static Path pick(Backup backup, Random random) throws IOException {
    var all = objects(backup);
    var snapshots = all.stream().filter(file -> file.toString().contains("/full/")).toList();
    var some = random.nextInt(3) == 0 && !snapshots.isEmpty() ? snapshots : all;
    return some.get(random.nextInt(some.size()));
  }

  private static String damage(Backup backup, Random random) throws IOException {
    var file = pick(backup, random);
    var timeline = file.getParent().getParent();
    return switch (random.nextInt(9)) {
      case 0, 1 -> {
        Files.delete(file);
        yield "deleted " + file;
      }
      case 2 -> {
        var bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length + 1) * 9 / 10));
        yield "cut " + file;
      }
      case 3 -> "doubled as " + Files.copy(file, misdated(file, random));
      case 4 -> "misdated " + file + " as " + Files.move(file, misdated(file, random));
      case 5 -> "added the stranger's " + add(pick(stranger, random), timeline);
      case 6 -> {
        var snapshot = stranger.files(".db.zst").getLast();
        yield "added "
            + add(snapshot, root(backup).resolve(snapshot.getParent().getParent().getFileName()));
      }
      case 7 -> "added the older disk's " + add(pick(olderDisk, random), timeline);
      default -> {
        Backup.copy(root(olderDisk), root(backup));
        yield "added all of the older disk";
      }
    };
  }

  private static Path add(Path object, Path timeline) throws IOException {
    var folder = Files.createDirectories(timeline.resolve(object.getParent().getFileName()));
    return Files.copy(
        object, folder.resolve(object.getFileName()), StandardCopyOption.REPLACE_EXISTING);
  }

  private static Path misdated(Path file, Random random) {
    var scale = List.of(Duration.ofSeconds(3), Duration.ofMinutes(4), Duration.ofDays(30));
    long millis = random.nextLong(1, scale.get(random.nextInt(scale.size())).toMillis());
    long shiftMillis = random.nextBoolean() ? millis : -millis;
    return file.resolveSibling(
        TIME.matcher(file.getFileName().toString())
            .replaceAll(
                time ->
                    TIME_FORMAT.format(
                        TIME_FORMAT.parse(time.group(), Instant::from).plusMillis(shiftMillis))));
  }

  private void check(Backup backup, List<String> damages, Step wanted, String... at)
      throws IOException {
    Files.deleteIfExists(backup.restoredFile());
    var options = new ArrayList<>(List.of(at));
    options.addAll(List.of("--json", "--output=" + backup.restoredFile()));
    var result = backup.run("restore", options.toArray(String[]::new));
    var story = "%s after %s: %s".formatted(options, damages, result);
    var json = JsonParser.parseString(result.out()).getAsJsonObject();
    if (result.exit() != 0) {
      refused++;
      assertTrue(
          Set.of("Damaged", "NotCovered", "AmbiguousTimeline")
              .contains(json.get("reason").getAsString()),
          story);
      assertFalse(Files.exists(backup.restoredFile()), story);
      return;
    }
    right++;
    var state = State.ofSnapshot(backup.restoredFile(), Files.createTempDirectory(directory, ""));
    assertEquals(state.revision(), json.get("revision").getAsLong(), story);
    if (!state.equals(wanted.state)) {
      // Nothing may be left of what the cluster wrote from this revision on.
      var reached =
          Stream.concat(STEPS.stream(), ABANDONED.stream())
              .filter(step -> step.state.equals(state))
              .findFirst()
              .orElseThrow(() -> new AssertionError("a state that never existed: " + story));
      long lastRevision = STEPS.contains(reached) ? state.revision() : state.revision() - 1;
      assertTrue(lastRevisionLeft(backup) <= lastRevision, story);
      var next = STEPS.stream().filter(step -> step.time.isAfter(reached.time)).findFirst();
      assertTrue(
          Instant.parse(json.get("time").getAsString()).isBefore(next.orElseThrow().time), story);
    }
  }

  /** The highest revision of the cluster's own objects that are in the target, intact or not. */
  private static long lastRevisionLeft(Backup backup) throws IOException {
    var own = objects(whole).stream().map(DamagedTargetIT::undated).collect(Collectors.toSet());
    return objects(backup).stream()
        .map(DamagedTargetIT::undated)
        .filter(own::contains)
        .mapToLong(name -> Long.parseLong(THROUGH.matcher(name).replaceAll("$1")))
        .max()
        .orElse(0);
  }

  private static String undated(Path object) {
    return TIME.matcher(object.getFileName().toString()).replaceAll("");
  }
}
