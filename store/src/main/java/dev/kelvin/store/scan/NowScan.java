package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;

/** Scans the rows of the newest versions. */
final class NowScan extends GapScan implements Source.Scan {
  private final InlineValues values;

  NowScan(DatabaseSource source, byte[] from, byte[] end, boolean cached) {
    super(source, from, end, cached);
    values = source.inlineValues();
  }

  @Override
  public ByteString key() {
    return RowFormat.nowKey(row());
  }

  @Override
  public Version version() {
    return values.read(rowValue());
  }
}
