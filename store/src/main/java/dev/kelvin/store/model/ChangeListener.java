package dev.kelvin.store.model;

import java.util.List;

/**
 * Gets the changes of the store, in order, once they are readable. Called on the applying thread,
 * so an implementation must return quickly.
 */
public interface ChangeListener {
  /** Whether the store collects the changes of the next batch. */
  boolean wanted();

  /**
   * Called after a batch was applied or a snapshot has replaced the whole state.
   *
   * @param changes all changes since the last call, in order; null if they were not collected,
   *     which is always so for a snapshot and for a large command
   * @param revision the store's current revision
   */
  void changed(List<Change> changes, long revision);

  /** Ignores all changes. */
  ChangeListener NOBODY =
      new ChangeListener() {
        @Override
        public boolean wanted() {
          return false;
        }

        @Override
        public void changed(List<Change> changes, long revision) {
          // Ignored.
        }
      };
}
