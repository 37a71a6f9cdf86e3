package dev.kelvin.store.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.store.model.UnknownFormatException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The row that says from which clusters a store was restored. Earlier releases ignore it. */
@NullMarked
public final class ProvenanceRow {
  public static final byte[] KEY = RowFormat.meta("provenance");

  private ProvenanceRow() {}

  /** Returns an empty provenance if there is no row. */
  public static Provenance decode(byte @Nullable [] row) {
    try {
      return row == null ? Provenance.getDefaultInstance() : Provenance.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new UnknownFormatException("the store's row of its provenance is damaged");
    }
  }
}
