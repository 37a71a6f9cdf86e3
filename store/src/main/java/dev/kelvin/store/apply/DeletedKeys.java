package dev.kelvin.store.apply;

import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.read.Ranges;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The keys that the deletions of one transaction have covered. None is scanned a second time. */
@NullMarked
final class DeletedKeys {
  private record Key(ByteString bytes) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
    }
  }

  private final RangeSet<Key> covered = TreeRangeSet.create();

  private static Range<Key> range(DeleteRangeRequest request) {
    var from = new Key(request.getKey());
    var end =
        Ranges.single(request.getRangeEnd())
            ? request.getKey().concat(KeyPrefix.ZERO)
            : Ranges.end(request.getRangeEnd());
    return end == null
        ? Range.atLeast(from)
        : Range.closedOpen(from, Comparators.max(from, new Key(end)));
  }

  /** Whether a key is among those that were added. */
  boolean contains(ByteString key) {
    return covered.contains(new Key(key));
  }

  /** Adds a deletion, and returns its parts that no earlier one has covered, in order. */
  List<DeleteRangeRequest> add(DeleteRangeRequest request) {
    var range = range(request);
    var parts =
        covered.intersects(range)
            ? covered.complement().subRangeSet(range).asRanges().stream()
                .map(DeletedKeys::request)
                .toList()
            : List.of(request);
    covered.add(range);
    return parts;
  }

  private static DeleteRangeRequest request(Range<Key> range) {
    return DeleteRangeRequest.newBuilder()
        .setKey(range.lowerEndpoint().bytes)
        .setRangeEnd(range.hasUpperBound() ? range.upperEndpoint().bytes : KeyPrefix.ZERO)
        .build();
  }
}
