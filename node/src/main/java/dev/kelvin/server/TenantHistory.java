package dev.kelvin.server;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import org.jspecify.annotations.NullMarked;

/** The history as a tenant's users see it: as if it were compacted at their first revision. */
@NullMarked
record TenantHistory(Past rows, long firstRevision) {
  /** Returns the first revision of a new tenant; 0 if its prefix has nothing to hide. */
  static long firstRevision(Reader reader, ByteString prefix) {
    var range = new KeyPrefix(prefix);
    long revision = reader.revision();
    var request =
        EventsRequest.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.end())
            .setByKey(true)
            .setAfterRevision(Math.max(0, reader.compactRevision()))
            .setThroughRevision(revision)
            .build();
    boolean unused =
        reader.history(past -> past.events(request)) instanceof Outcome.Done(EventsResponse page)
            && page.getEventsCount() == 0
            && !page.hasNext();
    return unused ? 0 : revision;
  }

  Outcome versions(VersionsRequest request) {
    var outcome = rows.versions(request);
    if (firstRevision == 0 || !(outcome instanceof Outcome.Done(VersionsResponse page))) {
      return outcome;
    }
    var shown =
        page.toBuilder()
            .clearVersions()
            .setCompactRevision(Math.max(firstRevision, page.getCompactRevision()));
    boolean fromLater =
        request.getBeforeRevision() <= 0 || request.getBeforeRevision() > firstRevision;
    for (var version : page.getVersionsList()) {
      if (version.getKv().getModRevision() > firstRevision) {
        shown.addVersions(version);
        continue;
      }
      // The tenant has found this version there.
      if (fromLater && version.getKv().getVersion() != 0) {
        shown.addVersions(version.toBuilder().clearAuthor());
      }
      return new Outcome.Done(shown.clearMore().build());
    }
    return new Outcome.Done(shown.build());
  }

  Outcome events(EventsRequest request) {
    if (request.getByKey() && request.getAfterRevision() < firstRevision) {
      return new Outcome.Failed(ApiError.COMPACTED);
    }
    long after = Math.max(firstRevision, request.getAfterRevision());
    var outcome = rows.events(request.toBuilder().setAfterRevision(after).build());
    return outcome instanceof Outcome.Done(EventsResponse page)
            && page.getCompactRevision() < firstRevision
        ? new Outcome.Done(page.toBuilder().setCompactRevision(firstRevision).build())
        : outcome;
  }
}
