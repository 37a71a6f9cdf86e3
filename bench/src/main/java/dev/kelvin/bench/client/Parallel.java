package dev.kelvin.bench.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** Shares numbered calls among clients. Each client makes one call at a time. */
public final class Parallel {
  /** The calls have no deadlines of their own, whose timers would cost CPU. */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** What a client does for one number. */
  public interface Call<C> {
    void make(C client, int number) throws IOException, InterruptedException;
  }

  private Parallel() {}

  /**
   * Makes the calls from 0 to {@code count - 1}.
   *
   * @throws IllegalStateException as soon as one of them fails
   */
  public static <C> void each(List<C> clients, int count, Call<? super C> call)
      throws InterruptedException {
    var next = new AtomicInteger();
    var busy = new AtomicInteger(clients.size());
    var end = new CompletableFuture<Boolean>();
    for (var client : clients) {
      Thread.startVirtualThread(
          () -> {
            try {
              for (int number = next.getAndIncrement();
                  number < count && !end.isDone();
                  number = next.getAndIncrement()) {
                call.make(client, number);
              }
              if (busy.decrementAndGet() == 0) {
                end.complete(true);
              }
            } catch (IOException | InterruptedException | RuntimeException e) {
              end.completeExceptionally(e);
            }
          });
    }
    try {
      end.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getMessage(), e);
    } catch (TimeoutException e) {
      throw new IllegalStateException("no end within " + PATIENCE, e);
    }
  }
}
