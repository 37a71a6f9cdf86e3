package dev.kelvin.store.tenant;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.read.Ranges;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One tenant, from its addition to its removal. Only the applying thread changes it. */
public final class Account {
  private final String name;
  private final ByteString prefix;
  private final @Nullable ByteString end;
  private volatile TenantRow row;
  private final AtomicLong writtenBytes = new AtomicLong();

  private volatile long largestBatchBytes;

  public Account(TenantRow row) {
    this.row = row;
    name = row.getTenant().getName().intern();
    prefix = row.getTenant().getPrefix();
    end = Ranges.end(new KeyPrefix(prefix).end());
  }

  public String name() {
    return name;
  }

  public ByteString prefix() {
    return prefix;
  }

  /** The first key after the prefix; null if there is none. */
  public @Nullable ByteString end() {
    return end;
  }

  /** Limits and usage as of the last batch. */
  public TenantRow row() {
    return row;
  }

  /** Keys and values that the tenant's users have put since this store was opened. */
  public long writtenBytes() {
    return writtenBytes.get();
  }

  /** The most that one batch has added to {@link #writtenBytes}. */
  public long largestBatchBytes() {
    return largestBatchBytes;
  }

  /** Called when a batch is in the database. */
  public void publish(TenantRow next, long moreWrittenBytes) {
    row = next;
    largestBatchBytes = Math.max(largestBatchBytes, moreWrittenBytes);
    writtenBytes.addAndGet(moreWrittenBytes);
  }
}
