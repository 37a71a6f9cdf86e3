package dev.kelvin.bench;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Pause;
import dev.kelvin.bench.report.Table;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The command {@code disk-use}. It measures the disk space of a node while the same keys are
 * overwritten again and again, and compacted from time to time.
 */
final class DiskUseCommand {
  private static final long DEADLINE_SECONDS = 10;

  static final Command<Bench.Action> COMMAND =
      Command.<Bench.Action>of(
              "disk-use",
              "",
              (given, out) -> new DiskUseCommand(given, out).run(),
              "Overwrite keys of a running cluster, compact now and then, and print over time what",
              "a node takes on its disk.")
          .with(Servers.options())
          .with(
              Option.value("--data-dir", "DIR", "Of the node that the first endpoint is. Needed."),
              Option.value("--keys", "NUMBER", "20000", "Keys to overwrite."),
              Option.value(
                  "--value-size", "BYTES", "1024", "Size of a value, which has no pattern."),
              Option.value("--clients", "NUMBER", "64", "Requests under way."),
              Option.value("--rate", "NUMBER", "0", "Puts a second. 0: all that go."),
              Option.value("--seconds", "SECONDS", "300", "Time to run."),
              Option.value("--compact-every", "SECONDS", "10", "Time between two compactions."),
              Option.value("--report-every", "SECONDS", "15", "Time between two rows."),
              Option.flag("--markdown", "Print the table as Markdown."));

  private final Given given;
  private final PrintWriter out;
  private final int keys;
  private final int valueLength;
  private final int clients;
  private final int rate;
  private final int compactEvery;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong revision = new AtomicLong();
  private volatile boolean running = true;

  /** The disk space of a node at one moment, in bytes. */
  private record Use(long log, long store, long inUse) {
    long total() {
      return log + store;
    }
  }

  private DiskUseCommand(Given given, PrintWriter out) {
    this.given = given;
    this.out = out;
    keys = Bench.atLeast(given, "--keys", 1);
    valueLength = given.integer("--value-size");
    clients = given.integer("--clients");
    rate = given.integer("--rate");
    compactEvery = given.integer("--compact-every");
  }

  private int run() throws IOException, InterruptedException {
    if (!given.has("--data-dir")) {
      throw new UsageException("--data-dir is needed: of the node that the first endpoint is");
    }
    var servers = Servers.read(given);
    var threads = new ArrayList<Thread>();
    try (var connections = servers.connect()) {
      for (int i = 0; i < clients; i++) {
        int client = i;
        threads.add(Thread.ofVirtual().start(() -> write(connections, client)));
      }
      threads.add(Thread.ofVirtual().start(() -> compact(connections)));
      report(connections);
      running = false;
      for (var thread : threads) {
        thread.join();
      }
    }
    return 0;
  }

  private void report(Connections connections) throws IOException {
    var directory = Path.of(given.text("--data-dir"));
    int seconds = given.integer("--seconds");
    int reportEvery = given.integer("--report-every");
    var table =
        new Table(
            "seconds",
            "puts, thousands",
            "written, MiB",
            "log, MiB",
            "store, MiB",
            "log and store, MiB",
            "store in use, MiB");
    var uses = new ArrayList<Use>();
    long begin = System.nanoTime();
    for (int at = reportEvery; at <= seconds; at += reportEvery) {
      Pause.until(begin + TimeUnit.SECONDS.toNanos(at));
      var use =
          new Use(
              size(directory.resolve("raft")),
              size(directory.resolve("store")),
              inUse(connections));
      uses.add(use);
      long n = writes.get();
      String[] row = {
        Integer.toString(at),
        Table.plain(n / 1000.0, 0),
        Table.mib(n * valueLength),
        Table.mib(use.log),
        Table.mib(use.store),
        Table.mib(use.total()),
        Table.mib(use.inUse)
      };
      table.row(row);
      out.println(String.join(" ", row));
      out.flush();
    }
    out.println(given.flag("--markdown") ? table.markdown() : table.text());
    out.printf(
        "%d keys of %d bytes: %s MiB of values; largest use in the first half %s MiB, in the second %s MiB; %d failed puts%n",
        keys,
        valueLength,
        Table.mib((double) keys * valueLength),
        Table.mib(largest(uses.subList(0, uses.size() / 2))),
        Table.mib(largest(uses.subList(uses.size() / 2, uses.size()))),
        failures.get());
    out.flush();
  }

  private static double largest(List<Use> uses) {
    return uses.stream().mapToLong(Use::total).max().orElse(0);
  }

  private void write(Connections connections, int client) {
    var random = ThreadLocalRandom.current();
    var value = new byte[valueLength];
    long apart = rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) * clients / rate;
    long next = System.nanoTime();
    while (running) {
      random.nextBytes(value);
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("disk-use/%08d".formatted(random.nextInt(keys))))
              .setValue(ByteString.copyFrom(value))
              .build();
      try {
        var answer = kv(connections, client).put(put);
        revision.accumulateAndGet(answer.getHeader().getRevision(), Math::max);
        writes.incrementAndGet();
      } catch (StatusRuntimeException e) {
        failures.incrementAndGet();
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      }
      next += apart;
      Pause.until(next);
    }
  }

  private void compact(Connections connections) {
    while (running) {
      Pause.until(System.nanoTime() + TimeUnit.SECONDS.toNanos(compactEvery));
      try {
        kv(connections, 0)
            .compact(CompactionRequest.newBuilder().setRevision(revision.get()).build());
      } catch (StatusRuntimeException e) {
        failures.incrementAndGet();
      }
    }
  }

  private static KVGrpc.KVBlockingStub kv(Connections connections, int client) {
    return KVGrpc.newBlockingStub(connections.get(client))
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private static long inUse(Connections connections) {
    return MaintenanceGrpc.newBlockingStub(connections.get(0))
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance())
        .getDbSizeInUse();
  }

  /**
   * The size of all files below a directory, in bytes. Files that are deleted meanwhile do not
   * count.
   */
  private static long size(Path parent) throws IOException {
    long sum = 0;
    try (var children = Files.newDirectoryStream(parent)) {
      for (var child : children) {
        try {
          sum += Files.isDirectory(child) ? size(child) : Files.size(child);
        } catch (NoSuchFileException e) {
          continue;
        }
      }
    }
    return sum;
  }
}
