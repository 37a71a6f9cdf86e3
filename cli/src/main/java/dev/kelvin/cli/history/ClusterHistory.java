package dev.kelvin.cli.history;

import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The past that a running cluster has. */
@NullMarked
record ClusterHistory(Session session, Keys.Range range) implements HistorySource {
  static Opener opener(Session session) {
    return (prefix, _, _) -> new ClusterHistory(session, Keys.Range.ofPrefix(prefix));
  }

  @Override
  public long revision() {
    return Revisions.current(session, range);
  }

  @Override
  public long revisionAt(Moment moment) {
    return Revisions.at(moment, session, range);
  }

  @Override
  public KeySource keys(long revision) {
    return RevisionCursor.source(session, revision);
  }

  @Override
  public VersionsResponse versions(VersionsRequest request) {
    return session.call(HistoryMethods.VERSIONS, request, "list the versions of a key");
  }

  @Override
  public Optional<EventsResponse> events(EventsRequest request) {
    try {
      return Optional.of(session.throttling().call(HistoryMethods.EVENTS, request));
    } catch (ServerException e) {
      if (e.code() == ServerException.UNIMPLEMENTED) {
        return Optional.empty();
      }
      if (ApiError.COMPACTED.text().equals(e.getMessage())) {
        throw RevisionCursor.compacted(request.getAfterRevision());
      }
      throw e;
    }
  }
}
