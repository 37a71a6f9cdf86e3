package dev.kelvin.backup.standby;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.proto.standby.StandbyStatusRequest;
import dev.kelvin.store.model.Standbys;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** The role and the state of a cluster at one moment. */
@NullMarked
public record Standing(StandbyStatus status) {
  public static Standing of(Client client) {
    return new Standing(
        client.call(StandbyMethods.STATUS, StandbyStatusRequest.getDefaultInstance()));
  }

  public StandbyState state() {
    return status.getHistory().getStandby();
  }

  public Progress progress() {
    return state().getProgress();
  }

  public boolean isPrimary() {
    return state().getRole() == ClusterRole.PRIMARY;
  }

  public boolean isFenced() {
    return state().getRole() == ClusterRole.FENCED;
  }

  /** Whether it has the data of a timeline. Only a new standby has none. */
  public boolean hasData() {
    return isPrimary() || state().getTimelineId() != 0;
  }

  public long timelineId() {
    return status.getHistory().getClusterId();
  }

  public String timeline() {
    return Timeline.idOf(timelineId());
  }

  public JournalPosition position() {
    return status.getHistory().getNow().getPosition();
  }

  /** The revision of a standby, and the time up to which it has all changes. */
  public Point point() {
    return new Point(
        position().getRevision(), Instant.ofEpochMilli(progress().getCompleteMillis()));
  }

  public double lagSeconds() {
    long nowMillis = status.getHistory().getNow().getTimeMillis();
    return Math.max(0, nowMillis - progress().getCompleteMillis()) / 1000.0;
  }

  /** Begins a request that the cluster takes only as long as it is in this state. */
  ReplayRequest.Builder request() {
    var request =
        ReplayRequest.newBuilder()
            .setSourceClusterId(state().getTimelineId())
            .setAfterRevision(position().getRevision());
    request.getMirrorBuilder().setAfterSequence(position().getSequence());
    return request;
  }

  /** The refusal of a promotion that was meant for another epoch. */
  public BackupException otherEpoch() {
    return new BackupException(
        Reason.INVALID_OPTION,
        "--epoch must be %d, because this cluster has epoch %d"
            .formatted(state().getEpoch() + 1, state().getEpoch()));
  }

  /**
   * Returns this standby after its promotion. The cluster may no longer take the login with which
   * it could be asked.
   */
  public Standing promoted(StandbyState primary) {
    var next = status.toBuilder();
    var history =
        next.getHistoryBuilder().setStandby(primary).setClusterId(primary.getTimelineId());
    if (primary.getTimelineId() != timelineId()) {
      history
          .getNowBuilder()
          .getPositionBuilder()
          .setRevision(Standbys.nextRevision(primary.getFailover()));
    }
    return new Standing(next.build());
  }
}
