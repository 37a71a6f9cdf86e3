package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;

/** Scans the rows of the newest versions. */
final class NowScan extends GapScan implements Source.Scan {
  NowScan(DatabaseSource source, byte[] from, byte[] end, boolean cached) {
    super(source, from, end, cached);
  }

  @Override
  public ByteString key() {
    return RowFormat.nowKey(row());
  }

  @Override
  public Version version() {
    return RowFormat.nowVersion(iterator.value());
  }
}
