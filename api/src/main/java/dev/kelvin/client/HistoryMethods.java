package dev.kelvin.client;

import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.DigestRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.NativeSnapshotRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.history.SnapshotPart;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import org.jspecify.annotations.NullMarked;

/** The methods of Kelvin's service {@code kelvin.history.v1.History}. */
@NullMarked
public final class HistoryMethods {
  private static final String SERVICE = "/kelvin.history.v1.History/";

  public static final Method<HistoryStatusRequest, HistoryStatus> STATUS =
      new Method<>(SERVICE + "Status", HistoryStatus.parser(), true, true);
  public static final Method<RevisionAtRequest, Mark> REVISION_AT =
      new Method<>(SERVICE + "RevisionAt", Mark.parser(), true, true);
  public static final Method<VersionsRequest, VersionsResponse> VERSIONS =
      new Method<>(SERVICE + "Versions", VersionsResponse.parser(), true, true);
  public static final Method<EventsRequest, EventsResponse> EVENTS =
      new Method<>(SERVICE + "Events", EventsResponse.parser(), true, true);
  public static final Method<NativeSnapshotRequest, SnapshotPart> SNAPSHOT =
      new Method<>(SERVICE + "Snapshot", SnapshotPart.parser(), true, false);
  public static final Method<HoldRequest, JournalPosition> HOLD =
      new Method<>(SERVICE + "Hold", JournalPosition.parser(), true, true);
  public static final Method<ChangesRequest, ChangesResponse> CHANGES =
      new Method<>(SERVICE + "Changes", ChangesResponse.parser(), true, true);

  public static final Method<DigestRequest, HistoryStatus> DIGEST =
      new Method<>(SERVICE + "Digest", HistoryStatus.parser(), true, true);

  private HistoryMethods() {}
}
