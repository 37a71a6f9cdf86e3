package dev.kelvin.transport;

import dev.kelvin.task.FileVersions;
import dev.kelvin.task.PeriodicTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jboss.logging.Logger;

/**
 * The files with the certificates of a port. They are read again when they change. If the new ones
 * cannot be used, one log line says why, and the old ones stay in use.
 */
final class TlsFiles implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.tls");

  private static final long PERIOD_MILLIS = 2_000;

  /** The log warns of the end of a certificate from this time before. */
  private static final Duration NOTICE = Duration.ofDays(7);

  private static final Duration BETWEEN_WARNINGS = Duration.ofDays(1);

  private final TlsSettings settings;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-certificates").daemon().factory());

  /** The versions of the files that are in use. */
  private Object known;

  /** The versions of the files at the last look. */
  private Object seen;

  /** Why the new files cannot be used, as the log has said it; empty if they can. */
  private String problem = "";

  private Instant warned = Instant.MIN;
  private volatile TlsContexts contexts;

  /**
   * @throws UncheckedIOException if a file cannot be used; the message names it
   */
  TlsFiles(TlsSettings settings) {
    this.settings = settings;
    try {
      provide();
      known = FileVersions.of(settings.files());
      seen = known;
      contexts = TlsContexts.load(settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    warn(Instant.now());
  }

  /** Looks at the files every two seconds from now on. */
  TlsFiles watched() {
    PeriodicTask.start(timer, PERIOD_MILLIS, "The look at the certificates", this::look);
    return this;
  }

  TlsContexts contexts() {
    return contexts;
  }

  /**
   * Reads the files if they have changed, and have not changed since the previous look. If they
   * cannot be used, the next look tries again. Only their permissions may change.
   */
  void look() {
    var now = FileVersions.of(settings.files());
    try {
      if (settings.selfSigned().isPresent() && SelfSigned.isDue(end(), Instant.now())) {
        provide();
      }
      // A certificate and its key are two files, which are not replaced at the same time.
      if (!now.equals(known) && now.equals(seen)) {
        renew(now);
      }
    } catch (IOException e) {
      if (!problem.equals(e.getMessage())) {
        problem = e.getMessage();
        LOG.errorf("%s; the certificate in use stays, until %s", problem, end());
      }
    }
    seen = now;
    warn(Instant.now());
  }

  /** Makes a certificate if this is up to the node, and if there is none that can be used. */
  private void provide() throws IOException {
    if (settings.selfSigned().isPresent() && settings.selfSigned().get().provide(Instant.now())) {
      LOG.infof("made %s; clients need a copy to check it", settings.own().certificate());
    }
  }

  private void renew(Object versions) throws IOException {
    var next = TlsContexts.load(settings);
    var now = Instant.now();
    if (next.end().isBefore(now) && end().isAfter(now)) {
      throw new IOException(firstToExpire(next) + " expired at " + next.end());
    }
    if (next.start().isAfter(now) && end().isAfter(now)) {
      throw new IOException("the new certificate is not valid before " + next.start());
    }
    contexts = next;
    known = versions;
    problem = "";
    warned = Instant.MIN;
    LOG.infof("new certificate from %s, valid until %s", settings.own().certificate(), end());
  }

  private Instant end() {
    return contexts.end();
  }

  private Path firstToExpire(TlsContexts certificates) {
    return certificates.credential().end().equals(certificates.end())
        ? settings.own().certificate()
        : settings.outgoing().certificate();
  }

  private void warn(Instant now) {
    if (now.plus(NOTICE).isAfter(end()) && now.isAfter(warned.plus(BETWEEN_WARNINGS))) {
      warned = now;
      LOG.warnf(
          "%s %s at %s: %s",
          firstToExpire(contexts),
          now.isAfter(end()) ? "expired" : "expires",
          end(),
          settings.selfSigned().isPresent()
              ? "clients that have a copy need a new one then"
              : "replace it and its key");
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
