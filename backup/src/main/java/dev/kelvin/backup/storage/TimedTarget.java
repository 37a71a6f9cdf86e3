package dev.kelvin.backup.storage;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Waits for a target as long as answers arrive, and gives it up for good after a silence. A hanging
 * file system has no time limit, and those of S3 add up to minutes.
 */
@NullMarked
public final class TimedTarget implements Target {
  private final Target target;
  private final Duration silenceLimit;
  private final AtomicLong listed = new AtomicLong();
  private volatile boolean silent;

  public TimedTarget(Target target, Duration silenceLimit) {
    this.target = target;
    this.silenceLimit = silenceLimit;
  }

  private interface Request {
    void run() throws IOException;
  }

  private void run(Request request) throws IOException {
    call(
        () -> {
          request.run();
          return true;
        },
        listed::get);
  }

  /** The progress changes while the answer arrives. */
  private <T> T call(Callable<T> request, LongSupplier progress) throws IOException {
    var answer = new FutureTask<>(request);
    if (!silent) {
      Thread.ofPlatform().daemon().name("target").start(answer);
    }
    while (!silent) {
      long before = progress.getAsLong();
      try {
        return Objects.requireNonNull(Uninterruptibles.getUninterruptibly(answer, silenceLimit));
      } catch (TimeoutException e) {
        silent = progress.getAsLong() == before;
      } catch (ExecutionException e) {
        var cause = Objects.requireNonNull(e.getCause());
        Throwables.throwIfInstanceOf(cause, IOException.class);
        Throwables.throwIfUnchecked(cause);
        throw new IOException(cause);
      }
    }
    throw new BackupException(
        Reason.TARGET_UNREACHABLE,
        "%s has not answered for %d s".formatted(url(), silenceLimit.toSeconds()));
  }

  @Override
  public String url() {
    return target.url();
  }

  @Override
  public String place() {
    try {
      return call(target::place, listed::get);
    } catch (IOException | BackupException e) {
      return url();
    }
  }

  @Override
  public String endpoint() {
    return target.endpoint();
  }

  @Override
  public boolean isAlsoAt(String endpoint) throws IOException {
    return call(() -> target.isAlsoAt(endpoint), listed::get);
  }

  @Override
  public boolean isReplica(String name) throws IOException {
    return call(() -> target.isReplica(name), listed::get);
  }

  @Override
  public String identity() throws IOException {
    return call(target::identity, listed::get);
  }

  @Override
  public void list(String folder, BiConsumer<String, Long> visitor) throws IOException {
    run(() -> target.list(folder, counting(visitor)));
  }

  @Override
  public void listAfter(String folder, String start, BiConsumer<String, Long> visitor)
      throws IOException {
    run(() -> target.listAfter(folder, start, counting(visitor)));
  }

  private BiConsumer<String, Long> counting(BiConsumer<String, Long> visitor) {
    return visitor.andThen((_, _) -> listed.incrementAndGet());
  }

  @Override
  public void upload(String name, Path file) throws IOException {
    run(() -> target.upload(name, file));
  }

  @Override
  public boolean create(String name, Path file) throws IOException {
    return call(() -> target.create(name, file), listed::get);
  }

  @Override
  public boolean download(String name, Path file) throws IOException {
    return call(() -> target.download(name, file), file.toFile()::length);
  }

  @Override
  public void delete(String name) throws IOException {
    run(() -> target.delete(name));
  }

  @Override
  public void abortUploads(String folder, Instant before) throws IOException {
    run(() -> target.abortUploads(folder, before));
  }

  @Override
  public void close() {
    target.close();
  }
}
