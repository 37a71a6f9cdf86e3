package dev.kelvin.bench.load;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/**
 * Handles the answers to a call. {@code answered} receives each answer, and {@code failed} runs if
 * the call fails.
 */
public record Answer<T>(Consumer<T> answered, Runnable failed) implements StreamObserver<T> {
  @Override
  public void onNext(T answer) {
    answered.accept(answer);
  }

  @Override
  public void onError(Throwable error) {
    failed.run();
  }

  @Override
  public void onCompleted() {
    // onNext has already handled the answer.
  }
}
