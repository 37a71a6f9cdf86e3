package dev.kelvin.server.lock;

import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.watch.WatchSink;
import java.util.List;

/** Runs an action once: at the first event of its watches, or when one of them ends. */
class WatchSignal implements WatchSink {
  private Runnable action;

  /**
   * @param action must only queue a task, because it runs with the lock of the watches held
   */
  WatchSignal(Runnable action) {
    this.action = action;
  }

  /** Whether the action has run. */
  final boolean woken() {
    return action == null;
  }

  final void wake() {
    if (action != null) {
      action.run();
      action = null;
    }
  }

  @Override
  public void created(long watch, long revision) {
    // Only events matter.
  }

  @Override
  public void refused(long revision, String reason) {
    throw new IllegalStateException("a watch of ours is refused: " + reason);
  }

  @Override
  public boolean events(long watch, long revision, List<Event> events, boolean more) {
    wake();
    return true;
  }

  @Override
  public void progress(long watch, long revision) {
    // Never requested.
  }

  @Override
  public void canceled(long watch, long revision) {
    // Never requested.
  }

  @Override
  public void compacted(long watch, long revision, long compacted) {
    wake();
  }

  @Override
  public void ended() {
    wake();
  }
}
