package dev.kelvin.bench.client;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import dev.kelvin.bench.load.Values;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import java.util.concurrent.ThreadLocalRandom;

/** Numbered keys in a folder, with values that do not compress. */
public record Keys(String folder, int count, int valueBytes) {
  private static final int DIGITS = 6;

  /** A prime above the number of keys, so that its multiples reach each key once. */
  private static final long STRIDE = 2_654_435_761L;

  public String prefix() {
    return folder + "/";
  }

  /** Numbers beyond the last key begin again with the first. */
  public String name(int number) {
    return prefix() + Strings.padStart(Integer.toString(number % count), DIGITS, '0');
  }

  public ByteString key(int number) {
    return ByteString.copyFromUtf8(name(number));
  }

  public int anyNumber() {
    return ThreadLocalRandom.current().nextInt(count);
  }

  public ByteString newValue() {
    return Values.RANDOM.next(valueBytes);
  }

  public PutRequest.Builder put(int number) {
    return PutRequest.newBuilder().setKey(key(number)).setValue(newValue());
  }

  /** The puts from 0 to {@code count - 1} write all keys, but no neighbours one after the other. */
  public PutRequest.Builder scatteredPut(int number) {
    return put((int) (number * STRIDE % count));
  }

  public RangeRequest.Builder get(int number) {
    return RangeRequest.newBuilder().setKey(key(number));
  }

  public RangeRequest.Builder all() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix()))
        .setRangeEnd(ByteString.copyFromUtf8(folder + "0"));
  }

  /** The range of so many neighbours in the middle. */
  public RangeRequest.Builder some(int keys) {
    int first = (count - keys) / 2;
    return keys == count ? all() : get(first).setRangeEnd(key(first + keys));
  }

  public WatchCreateRequest.Builder watch() {
    return Watches.of(all());
  }
}
