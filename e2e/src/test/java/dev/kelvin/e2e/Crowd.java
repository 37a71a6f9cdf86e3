package dev.kelvin.e2e;

import com.google.common.io.Closer;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Clients of three kinds. Each watches the key {@code tick} and the prefix {@code quiet/}, has a
 * key below {@code alive/} with a lease of 10 s, and holds a lock below {@code lock/} or waits for
 * it.
 */
@NullMarked
final class Crowd implements AutoCloseable {
  static final int TTL_SECONDS = 10;

  /** The value with which a test ends a watch's events. */
  static final String LAST = "last";

  final URI endpoint;

  /** Has the files of a user's Secret. */
  final Path secret;

  private final Queue<String> noticed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger lastEvents = new AtomicInteger();
  private final Closer closer = Closer.create();

  Crowd(URI endpoint, Path secret) {
    this.endpoint = endpoint;
    this.secret = secret;
  }

  /** Starts a program with so many clients of Go's. */
  void addGo(Path program, int clients) throws IOException {
    var process =
        new ProcessBuilder(
                program.toString(),
                "-endpoint=" + endpoint,
                "-secret=" + secret,
                "-clients=" + clients)
            .redirectErrorStream(true)
            .start();
    closeLater(process::destroy);
    var lines = process.inputReader(StandardCharsets.UTF_8);
    Thread.ofVirtual().start(() -> lines.lines().forEach(this::note));
  }

  void closeLater(Closeable client) {
    closer.register(client);
  }

  /** Notes something that an application would notice, or {@link #LAST}. */
  void note(String line) {
    if (line.equals(LAST)) {
      lastEvents.incrementAndGet();
    } else {
      noticed.add(line);
    }
  }

  /** Checks the events of one watch of one key. A client may get an event again when it resumes. */
  final class Events {
    private final String client;
    private long lastVersion;

    Events(String client) {
      this.client = client;
    }

    synchronized void add(long version, String value) {
      if (lastVersion != 0 && version > lastVersion + 1) {
        note("%s got version %d after %d".formatted(client, version, lastVersion));
      }
      if (version > lastVersion && value.equals(LAST)) {
        note(LAST);
      }
      lastVersion = Math.max(lastVersion, version);
    }
  }

  List<String> noticed() {
    return List.copyOf(noticed);
  }

  /** The number of watches that have got the value {@link #LAST}. */
  int lastEvents() {
    return lastEvents.get();
  }

  @Override
  public void close() throws IOException {
    closer.close();
  }
}
