package dev.kelvin.operator.admin;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** Asks the writer of backups for its status. */
@NullMarked
public final class WriterClient {
  private static final int DEADLINE_SECONDS = 2;
  private static final int MAX_BYTES = 1 << 20;

  private WriterClient() {}

  /** Returns JSON; empty if the writer does not answer in time. */
  public static Optional<String> status(AdminAddress writer) throws InterruptedException {
    var client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    var request = HttpRequest.newBuilder(URI.create("http://" + writer + "/status")).build();
    try {
      return Optional.of(
          client
              .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES))
              .get(DEADLINE_SECONDS, TimeUnit.SECONDS)
              .body());
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } finally {
      client.shutdownNow();
    }
  }
}
