package dev.kelvin.login;

import dev.kelvin.error.ApiError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What an {@link Authenticator} answers: a result or a refusal. */
public final class Received<T> implements Authenticator.Receiver<T> {
  private final CompletableFuture<Object> answer = new CompletableFuture<>();

  @Override
  public void done(T result) {
    answer.complete(result);
  }

  @Override
  public void refused(ApiError refusal) {
    answer.complete(refusal);
  }

  boolean arrived() {
    return answer.isDone();
  }

  public Object await() throws Exception {
    return answer.get(30, TimeUnit.SECONDS);
  }
}
