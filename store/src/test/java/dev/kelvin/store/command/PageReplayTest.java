package dev.kelvin.store.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.store.model.JournalPositions;
import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class PageReplayTest {
  private static final JournalPosition START = JournalPositions.of(1, 0, 0);

  /** A failover can come after any request, and must find no key without its lease. */
  @ParameterizedTest
  @CsvSource({"1, 10", "1, 1000000", "3, 400000", "5000, 10"})
  void theEndOfALeaseTakesEffectWithItsEvents(int events, int valueBytes) {
    var page =
        ChangesResponse.newBuilder().setAfter(START).setThrough(JournalPositions.of(3, 1, 0));
    add(page, 2, 1, 300_000);
    add(page, 3, events, valueBytes);
    page.addRecordsBuilder().setRevision(3).setSequence(1).setEndedLease(7);

    var sent = new ArrayList<ReplayRequest>();
    var requests = new ReplayRequests(1, () -> 1, request -> sent.add(request.build()));
    assertTrue(
        new PageReplay(START, requests).apply(page.build(), page.getThrough(), entry -> entry));
    requests.flush();

    var effective = new ArrayList<JournalRecord>();
    for (var request : sent) {
      effective.addAll(request.getRecordsList());
      if (request.getGroup() == 0 || request.getRecordsCount() == 0) {
        long ofRevision = effective.stream().filter(entry -> entry.getRevision() == 3).count();
        assertTrue(ofRevision == 0 || ofRevision == events + 1, ofRevision + " records");
      }
    }
    assertTrue(effective.getLast().hasEndedLease());
  }

  private static void add(ChangesResponse.Builder page, long revision, int events, int valueBytes) {
    for (int i = 0; i < events; i++) {
      page.addRecordsBuilder()
          .setRevision(revision)
          .getEventBuilder()
          .setKey(ByteString.copyFromUtf8("key" + i))
          .setValue(ByteString.copyFrom(new byte[valueBytes]));
    }
  }
}
