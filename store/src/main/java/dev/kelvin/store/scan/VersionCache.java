package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.store.model.Version;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.locks.StampedLock;
import java.util.function.LongSupplier;

/**
 * Caches the current versions of keys with their values, up to a limit in bytes. It also remembers
 * that a key does not exist.
 *
 * <p>Entries are stored one after another in large byte arrays (slabs), which are released only
 * when the pools need their memory. So the cache causes no work for the garbage collector, however
 * often it changes. When the cache is full, it reuses the oldest slab and keeps the entries in it
 * that were read since its last use (second chance). The index is a table of sets with eight places
 * each. If a set is full, a new entry takes the place of another one. The table grows with the
 * number of slabs in use.
 *
 * <p>Beyond its first slabs, the cache grows only while that saves many lookups: while it gets
 * mostly small entries whose keys it had missed. New keys and large values only pass through.
 *
 * <p>Reads take no lock. They copy the entry, and then check whether the cache was changed in the
 * meantime.
 */
public final class VersionCache implements MemoryPlan.Cache {
  static final int SLAB = 256 << 10;

  /** Larger entries are not cached, because they would replace too many others. */
  static final int LARGEST = SLAB / 4;

  // Offsets in an entry. It contains a hash, the sizes of key and value, the version, key and
  // value, and is padded to a multiple of eight bytes.
  private static final int KEY_SIZE = 4;
  private static final int VALUE_SIZE = 8;
  private static final int SUB = 12;
  private static final int MOD = 16;
  private static final int CREATE = 24;
  private static final int VERSION = 32;
  private static final int LEASE = 40;
  private static final int HEADER = 48;
  private static final int MIN_SLABS = 2;
  private static final int WAYS = 8;

  /** The slabs that the cache takes whether they pay or not. */
  private static final int FIRST_SLABS = 64;

  /** The memory that one miss pays for. */
  private static final int BYTES_PER_MISS = 2 << 10;

  private static final int PLACES_PER_SLAB = SLAB / 128;
  private static final int FIRST_PLACES = 16 * PLACES_PER_SLAB;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private final StampedLock changing = new StampedLock();

  /** Each slab is allocated when it is first used. */
  private final byte[][] slabs;

  private final int[] filled;

  /**
   * The index. Each place has a hash in its upper half. The lower half is the address of the entry
   * in units of eight bytes, plus one. 0 is an empty place.
   */
  private long[] places = new long[FIRST_PLACES];

  private boolean[] used = new boolean[FIRST_PLACES];
  private final LongSupplier spareBytes;
  private volatile int slabsInUse;
  private int writing;

  /** The slab that is reused next, modulo their number. */
  private int oldest;

  /** What misses have paid for, less the new entries, while the current slab was filled. */
  private long creditBytes;

  /**
   * @param limit size of all slabs in bytes; there are at least two
   * @param spareBytes tells by how much the cache can grow now
   */
  VersionCache(long limit, LongSupplier spareBytes) {
    this.spareBytes = spareBytes;
    int count = Math.clamp(limit / SLAB, MIN_SLABS, 1 << 13);
    slabs = new byte[count][];
    filled = new int[count];
  }

  /**
   * Returns the newest version of a key, which is a tombstone if the key does not exist. Returns
   * null if the cache does not know the key, or is changed at the same time.
   */
  public Version get(ByteString key) {
    return get(key, true);
  }

  /**
   * As {@link #get}, but does not count as a use of the entry. So a long list does not decide which
   * entries stay.
   */
  Version peek(ByteString key) {
    return get(key, false);
  }

  private Version get(ByteString key, boolean use) {
    long stamp = changing.tryOptimisticRead();
    if (stamp == 0) {
      return null;
    }
    var places = this.places;
    int place = find(places, key, key.hashCode());
    if (place < 0) {
      return null;
    }
    var version = read(places[place]);
    if (!changing.validate(stamp)) {
      return null;
    }
    if (use && !used[place]) {
      used[place] = true;
    }
    return version;
  }

  /** Runs {@code puts}, which calls {@link #put}. Readers see its changes all at once. */
  public void change(Runnable puts) {
    long stamp = changing.writeLock();
    try {
      puts.run();
    } finally {
      changing.unlockWrite(stamp);
    }
  }

  public void clear() {
    change(
        () -> {
          Arrays.fill(places, 0);
          Arrays.fill(filled, 0);
        });
  }

  /** Called only within {@link #change}. */
  public void put(ByteString key, Version version) {
    put(key, version, version.version() > 1);
  }

  /** As {@link #put}, for a version that a reader has looked for in vain. */
  public void putMissed(ByteString key, Version version) {
    put(key, version, true);
  }

  private void put(ByteString key, Version version, boolean sought) {
    int hash = key.hashCode();
    int place = find(places, key, hash);
    int size = size(key.size(), version.value().size());
    if (place >= 0) {
      int at = offset(places[place]);
      var slab = slab(places[place]);
      if (size == size((int) INT.get(slab, at + KEY_SIZE), (int) INT.get(slab, at + VALUE_SIZE))) {
        write(slab, at, hash, key, version);
        return;
      }
      places[place] = 0;
    }
    if (size <= LARGEST) {
      makeRoom(size);
      creditBytes += (sought && place < 0 ? BYTES_PER_MISS : 0) - size;
      place = freePlace(hash);
      places[place] = place(hash, writing, filled[writing]);
      used[place] = false;
      write(slabs[writing], filled[writing], hash, key, version);
      filled[writing] += size;
    }
  }

  private void makeRoom(int size) {
    for (int visited = 0; SLAB - filled[writing] < size; visited++) {
      boolean pays = slabsInUse < FIRST_SLABS || creditBytes > 0;
      creditBytes = 0;
      if (slabsInUse < MIN_SLABS
          || pays && slabsInUse < slabs.length && spareBytes.getAsLong() >= SLAB) {
        writing = slabsInUse;
      } else {
        writing = oldest % slabsInUse;
        oldest = writing + 1;
        tidy(writing, visited < slabsInUse);
      }
    }
    if (slabs[writing] == null) {
      slabs[writing] = new byte[SLAB];
      slabsInUse++;
      if (slabsInUse * PLACES_PER_SLAB > places.length) {
        growIndex();
      }
    }
  }

  @Override
  public long bytes() {
    return (long) slabsInUse * SLAB + (long) places.length * (Long.BYTES + 1);
  }

  @Override
  public void shrink(long bytes) {
    if (slabsInUse > MIN_SLABS) {
      change(
          () -> {
            for (long freed = 0; freed < bytes && slabsInUse > MIN_SLABS; freed += SLAB) {
              int last = --slabsInUse;
              tidy(last, false);
              slabs[last] = null;
            }
            writing %= slabsInUse;
          });
    }
  }

  private void growIndex() {
    var oldPlaces = places;
    var oldUsed = used;
    places = new long[2 * oldPlaces.length];
    used = new boolean[places.length];
    for (int i = 0; i < oldPlaces.length; i++) {
      if (oldPlaces[i] != 0) {
        int place = freePlace((int) (oldPlaces[i] >>> 32));
        places[place] = oldPlaces[i];
        used[place] = oldUsed[i];
      }
    }
  }

  /**
   * Removes the entries of a slab that were not read since its last use.
   *
   * @param spareUsed false to remove all entries
   */
  private void tidy(int number, boolean spareUsed) {
    var slab = slabs[number];
    int to = 0;
    for (int at = 0; at < filled[number]; ) {
      int hash = (int) INT.get(slab, at);
      int size = size((int) INT.get(slab, at + KEY_SIZE), (int) INT.get(slab, at + VALUE_SIZE));
      int place = indexOf(place(hash, number, at));
      if (place >= 0) {
        if (used[place] && spareUsed) {
          System.arraycopy(slab, at, slab, to, size);
          places[place] = place(hash, number, to);
          to += size;
        } else {
          places[place] = 0;
        }
        used[place] = false;
      }
      at += size;
    }
    filled[number] = to;
  }

  private static int size(int key, int value) {
    return HEADER + key + value + 7 & ~7;
  }

  private static long place(int hash, int slab, int offset) {
    return (long) hash << 32 | slab * (SLAB / 8) + offset / 8 + 1;
  }

  private byte[] slab(long place) {
    return slabs[((int) place - 1) / (SLAB / 8)];
  }

  private static int offset(long place) {
    return ((int) place - 1) % (SLAB / 8) * 8;
  }

  /** Returns the first place in the set of a hash. */
  private static int set(long[] places, int hash) {
    int spread = hash * 0x9e3779b9;
    return (spread >>> 7) & places.length - 1 & -WAYS;
  }

  private int indexOf(long place) {
    int first = set(places, (int) (place >>> 32));
    for (int i = first; i < first + WAYS; i++) {
      if (places[i] == place) {
        return i;
      }
    }
    return -1;
  }

  private int freePlace(int hash) {
    int first = set(places, hash);
    int unused = first;
    for (int i = first; i < first + WAYS; i++) {
      if (places[i] == 0) {
        return i;
      }
      if (!used[i]) {
        unused = i;
      }
    }
    return unused;
  }

  /**
   * Returns the place of a key, or -1. The result can be wrong for a reader if the cache changes
   * meanwhile. The reader then notices this by its stamp.
   */
  private int find(long[] places, ByteString key, int hash) {
    int first = set(places, hash);
    for (int i = first; i < first + WAYS; i++) {
      long place = places[i];
      if (place != 0 && (int) (place >>> 32) == hash && holds(place, key)) {
        return i;
      }
    }
    return -1;
  }

  private boolean holds(long place, ByteString key) {
    var slab = slab(place);
    int at = offset(place);
    if (slab == null
        || (int) INT.get(slab, at + KEY_SIZE) != key.size()
        || at + HEADER + key.size() > SLAB) {
      return false;
    }
    int from = at + HEADER;
    return Arrays.equals(slab, from, from + key.size(), key.toByteArray(), 0, key.size());
  }

  /** Returns null or a wrong version if the cache changes meanwhile. */
  private Version read(long place) {
    if (place == 0) {
      return null;
    }
    var slab = slab(place);
    if (slab == null) {
      return null;
    }
    int at = offset(place);
    int value = at + HEADER + (int) INT.get(slab, at + KEY_SIZE);
    int end = value + (int) INT.get(slab, at + VALUE_SIZE);
    if (value < at || end < value || end > SLAB) {
      return null;
    }
    return new Version(
        (long) LONG.get(slab, at + MOD),
        (int) INT.get(slab, at + SUB),
        (long) LONG.get(slab, at + CREATE),
        (long) LONG.get(slab, at + VERSION),
        (long) LONG.get(slab, at + LEASE),
        value == end
            ? ByteString.EMPTY
            : UnsafeByteOperations.unsafeWrap(Arrays.copyOfRange(slab, value, end)));
  }

  private static void write(byte[] slab, int at, int hash, ByteString key, Version version) {
    INT.set(slab, at, hash);
    INT.set(slab, at + KEY_SIZE, key.size());
    INT.set(slab, at + VALUE_SIZE, version.value().size());
    INT.set(slab, at + SUB, version.sub());
    LONG.set(slab, at + MOD, version.mod());
    LONG.set(slab, at + CREATE, version.create());
    LONG.set(slab, at + VERSION, version.version());
    LONG.set(slab, at + LEASE, version.lease());
    key.copyTo(slab, at + HEADER);
    version.value().copyTo(slab, at + HEADER + key.size());
  }
}
