package dev.kelvin.store;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.JournalRecord;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Empties the records that do not belong to the history of a prefix, such as compactions. */
@NullMarked
final class HistoryFilter implements UnaryOperator<JournalRecord> {
  private final ByteString prefix;

  /** That of the current revision. Only its first event names it. */
  private @Nullable Author author;

  HistoryFilter(ByteString prefix) {
    this.prefix = prefix;
  }

  @Override
  public JournalRecord apply(JournalRecord entry) {
    if (entry.hasAuthor()) {
      author = entry.getAuthor();
    }
    if (entry.hasEvent() && entry.getEvent().getKey().startsWith(prefix)) {
      return author == null ? entry : entry.toBuilder().setAuthor(author).build();
    }
    return entry.hasMark() || entry.hasClusterFormat()
        ? entry
        : JournalRecord.newBuilder().setRevision(entry.getRevision()).build();
  }
}
