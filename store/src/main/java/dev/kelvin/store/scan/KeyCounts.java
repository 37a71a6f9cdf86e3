package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The number of keys in each block of neighbouring keys. With these numbers, the keys of a long
 * range are counted without a scan of the whole range. They are computed in pieces, in the order of
 * the keys, when a request first needs them. The applying thread keeps the numbers of the keys that
 * are counted up to date. Any thread may read them.
 */
public final class KeyCounts {
  /**
   * The counts as of one revision.
   *
   * @param firsts lowest possible key of each block; empty for the first block
   * @param counts number of keys in each block
   * @param blocks number of blocks; the arrays may be longer
   */
  record View(long revision, byte[][] firsts, int[] counts, int blocks) {
    /** The first block that has no key before {@code key}; {@link #blocks} if there is none. */
    int from(byte[] key) {
      int block = block(key);
      return Arrays.equals(firsts[block], key) ? block : block + 1;
    }

    /** The block that a key belongs to. */
    int block(byte[] key) {
      int low = 0;
      int high = blocks - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        if (Arrays.compareUnsigned(firsts[middle], key) <= 0) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }

    /** Lowest possible key of a block; null if {@code block} is {@link #blocks}. */
    ByteString first(int block) {
      return block == blocks ? null : ByteString.copyFrom(firsts[block]);
    }

    /** Number of keys in the blocks from {@code from} (inclusive) to {@code to} (exclusive). */
    long sum(int from, int to) {
      long sum = 0;
      for (int i = from; i < to; i++) {
        sum += counts[i];
      }
      return sum;
    }
  }

  /**
   * Finds the key that is {@code steps} keys after the first key at or after {@code from}, as of
   * the last write.
   */
  public interface Steps {
    byte[] key(byte[] from, int steps);
  }

  /** Limit for the changes in {@link #meanwhile}. */
  private static final int MAX_MEANWHILE = 200_000;

  /** Limit for the total length of their keys. */
  private static final long MAX_MEANWHILE_BYTES = 32 << 20;

  /** Length from which the first key of a block counts as long. */
  private static final int LONG_KEY_BYTES = 1 << 10;

  /**
   * Limit for the total length of long first keys. Beyond it, blocks grow instead: counts are then
   * slower, but still exact.
   */
  private static final long MAX_LONG_BYTES = 8 << 20;

  private record Change(byte[] key, int difference) {}

  private static final byte[] FIRST = new byte[0];

  private final int blockKeys;
  private boolean wanted;

  /**
   * The blocks before {@link #uncounted}. Null until the first piece is counted, and again after a
   * large command.
   */
  private View view;

  /** Total length of the long first keys in {@link #view}. */
  private long longBytes;

  /** Lowest possible key of the next piece to count; null when all keys are counted. */
  private byte[] uncounted = FIRST;

  /**
   * Whether a reader may hold the view. Its arrays must not change then, and are copied before the
   * next change.
   */
  private boolean shared;

  /**
   * Changes to keys from {@link #uncounted} on, since the count of a piece began. Null if no piece
   * is being counted, or if the result will be dropped.
   */
  private List<Change> meanwhile;

  /** Total length of the keys in {@link #meanwhile}. */
  private long meanwhileBytes;

  /** Revision of the last change in {@link #view} or {@link #meanwhile}. */
  private long revision;

  /**
   * @param blockKeys number of keys in a new block; a block with twice as many is split
   */
  KeyCounts(int blockKeys) {
    this.blockKeys = blockKeys;
  }

  int blockKeys() {
    return blockKeys;
  }

  /**
   * Returns the current counts, or null if not all keys are counted. In this case the call also
   * requests a count.
   */
  synchronized View view() {
    wanted = true;
    if (uncounted != null) {
      return null;
    }
    shared = true;
    return view;
  }

  /** Whether a count was requested and its next piece has not begun yet. */
  public synchronized boolean due() {
    return wanted && uncounted != null && meanwhile == null;
  }

  /**
   * Called when the count of the next piece begins, at the current revision. From then on, changes
   * are collected until {@link #counted} is called.
   *
   * @return lowest possible key of the piece
   */
  public synchronized byte[] begin(long now) {
    revision = now;
    meanwhile = new ArrayList<>();
    meanwhileBytes = 0;
    return uncounted;
  }

  /**
   * Called with the result of the count that {@link #begin} announced.
   *
   * @param firsts lowest possible key of each block
   * @param counts number of keys in each block
   * @param next lowest possible key of the next piece; null if all keys are counted
   */
  synchronized void counted(List<byte[]> firsts, List<Integer> counts, byte[] next) {
    var changes = meanwhile;
    meanwhile = null;
    if (changes == null) {
      // There was a large command, or there were too many changes, while the keys were counted.
      return;
    }
    if (view == null) {
      view = new View(revision, new byte[0][], new int[0], 0);
    }
    int blocks = view.blocks;
    own(blocks + firsts.size());
    for (int i = 0; i < firsts.size(); i++) {
      var first = firsts.get(i);
      if (longBytes < MAX_LONG_BYTES || first.length < LONG_KEY_BYTES) {
        longBytes += longBytes(first);
        view.firsts[blocks] = first;
        view.counts[blocks++] = counts.get(i);
      } else {
        view.counts[blocks - 1] += counts.get(i);
      }
    }
    view = new View(revision, view.firsts, view.counts, blocks);
    uncounted = next;
    changes.forEach(change -> change(change.key, change.difference));
  }

  private static int longBytes(byte[] first) {
    return first.length < LONG_KEY_BYTES ? 0 : first.length;
  }

  /** Drops the counts. The keys are counted again when a request needs the counts. */
  public synchronized void forget() {
    view = null;
    longBytes = 0;
    uncounted = FIRST;
    meanwhile = null;
    wanted = false;
  }

  /**
   * Called when a write is published.
   *
   * @param created keys that the write created
   * @param deleted keys that the write deleted
   * @param now revision after the write
   */
  public synchronized void changed(List<ByteString> created, List<ByteString> deleted, long now) {
    if (view == null && meanwhile == null) {
      return;
    }
    revision = now;
    created.forEach(key -> change(key.toByteArray(), 1));
    deleted.forEach(key -> change(key.toByteArray(), -1));
    if (view != null) {
      view = new View(revision, view.firsts, view.counts, view.blocks);
    }
    if (meanwhile != null
        && (meanwhile.size() > MAX_MEANWHILE || meanwhileBytes > MAX_MEANWHILE_BYTES)) {
      // There are too many changes to keep.
      forget();
    }
  }

  private void change(byte[] key, int difference) {
    if (uncounted != null && Arrays.compareUnsigned(key, uncounted) >= 0) {
      if (meanwhile != null) {
        meanwhile.add(new Change(key, difference));
        meanwhileBytes += key.length;
      }
      return;
    }
    own(view.blocks);
    int block = view.block(key);
    view.counts[block] += difference;
    if (view.counts[block] == 0 && block > 0) {
      longBytes -= longBytes(view.firsts[block]);
      int behind = view.blocks - block - 1;
      System.arraycopy(view.firsts, block + 1, view.firsts, block, behind);
      view.firsts[view.blocks - 1] = null;
      System.arraycopy(view.counts, block + 1, view.counts, block, behind);
      view = new View(view.revision, view.firsts, view.counts, view.blocks - 1);
    }
  }

  /**
   * Copies the view's arrays if a reader may hold them, or if they are too short for this number of
   * blocks.
   */
  private void own(int blocks) {
    if (shared || view.firsts.length < blocks) {
      int room = blocks + blocks / 8;
      view =
          new View(
              view.revision,
              Arrays.copyOf(view.firsts, room),
              Arrays.copyOf(view.counts, room),
              view.blocks);
      shared = false;
    }
  }

  /** Splits blocks that have become too large. Called on the applying thread after a write. */
  public void split(List<ByteString> created, Steps steps) {
    for (var key : created) {
      View now;
      synchronized (this) {
        now = longBytes < MAX_LONG_BYTES ? view : null;
      }
      int block = now == null ? 0 : now.block(key.toByteArray());
      if (now != null && now.counts[block] >= 2 * blockKeys) {
        split(block, steps.key(now.firsts[block], blockKeys));
      }
    }
  }

  private synchronized void split(int block, byte[] first) {
    longBytes += longBytes(first);
    own(view.blocks + 1);
    int behind = view.blocks - block - 1;
    System.arraycopy(view.firsts, block + 1, view.firsts, block + 2, behind);
    System.arraycopy(view.counts, block + 1, view.counts, block + 2, behind);
    view.firsts[block + 1] = first;
    view.counts[block + 1] = view.counts[block] - blockKeys;
    view.counts[block] = blockKeys;
    view = new View(view.revision, view.firsts, view.counts, view.blocks + 1);
  }
}
