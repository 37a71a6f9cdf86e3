package dev.kelvin.store.model;

import java.util.List;

/**
 * Gets the changes of leases, in order. Called on the applying thread, so an implementation must
 * return quickly.
 *
 * <p>A change is reported before the outcome of the command that caused it. There is one exception:
 * if a large command ends the lease of a key's own ({@link Lease#own}), this is reported after the
 * outcome.
 */
public interface LeaseListener {
  void changed(List<LeaseChange> changes);

  /** Called after a snapshot has replaced the whole state. */
  void replaced();

  default LeaseListener andThen(LeaseListener next) {
    var first = this;
    return new LeaseListener() {
      @Override
      public void changed(List<LeaseChange> changes) {
        first.changed(changes);
        next.changed(changes);
      }

      @Override
      public void replaced() {
        first.replaced();
        next.replaced();
      }
    };
  }

  /** Ignores all changes. */
  LeaseListener NOBODY =
      new LeaseListener() {
        @Override
        public void changed(List<LeaseChange> changes) {
          // Ignored.
        }

        @Override
        public void replaced() {
          // Ignored.
        }
      };
}
