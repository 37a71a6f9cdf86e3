package dev.kelvin.server;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An exchange whose executor the test turns by hand, and which remembers its answers. */
public final class RecordedExchange implements Exchange {
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final List<Object> answers = new ArrayList<>();
  private final boolean requiresLeader;

  /** Whether the client has canceled the request. */
  public volatile boolean gone;

  /** Who the client says it is. */
  public Caller caller = Caller.NOBODY;

  /** Bytes of earlier responses that the client has not received. */
  public int unread;

  /** Gives back the memory of the response; null if it took none. */
  public Runnable whenLeft;

  /** What has to run if the client cancels the request; null for nothing. */
  public Runnable whenAbandoned;

  public RecordedExchange(boolean requiresLeader) {
    this.requiresLeader = requiresLeader;
  }

  @Override
  public Executor executor() {
    return tasks::add;
  }

  @Override
  public boolean requiresLeader() {
    return requiresLeader;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public void whenAbandoned(Runnable action) {
    whenAbandoned = action;
  }

  @Override
  public boolean gone() {
    return gone;
  }

  @Override
  public int unread() {
    return unread;
  }

  @Override
  public void whenLeft(Duration patience, Runnable action) {
    whenLeft = action;
  }

  @Override
  public void done(Outcome outcome) {
    answers.add(outcome);
  }

  @Override
  public void refuse(ApiError error) {
    answers.add(error);
  }

  /** Answers given so far. */
  public List<Object> answers() {
    return answers;
  }

  /** Runs what is due on the executor. */
  public void runDue() {
    for (var task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  /** Runs what is due on the executor until there is an answer, and returns it. */
  public Object answer() {
    while (answers.isEmpty()) {
      try {
        var task = tasks.poll(10, TimeUnit.SECONDS);
        if (task == null) {
          throw new AssertionError("never answered");
        }
        task.run();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
    if (answers.size() > 1) {
      throw new AssertionError("answered more than once: " + answers);
    }
    return answers.getFirst();
  }
}
