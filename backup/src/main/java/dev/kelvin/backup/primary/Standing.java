package dev.kelvin.backup.primary;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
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

  /** Whether clients have made its last changes, which may therefore be nowhere else. */
  public boolean hasOwnChanges() {
    return isPrimary() || (hasData() && !state().getReplayed());
  }

  public boolean hasHome() {
    return state().hasRecord();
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

  /** Whether nothing that decides about its role has changed between the two moments. */
  public boolean hasRoleOf(Standing other) {
    return status.getClusterId() == other.status.getClusterId()
        && timelineId() == other.timelineId()
        && state().getRole() == other.state().getRole()
        && state().getEpoch() == other.state().getEpoch()
        && state().getReplayed() == other.state().getReplayed()
        && state().getHandoverMillis() == other.state().getHandoverMillis()
        && state().getRecord().equals(other.state().getRecord());
  }

  /** Whether the cluster is where another one has taken over, and in the same history. */
  boolean isAt(Origin origin) {
    return position().equals(Succession.positionOf(origin))
        && (origin.getTimeMillis() == status.getHistory().getLastMarkTimeMillis()
            || (state().getHandedOver() && origin.getTimeMillis() == state().getHandoverMillis()));
  }

  /** The revision of a standby, and the time up to which it has all changes. */
  public Point point() {
    return new Point(
        position().getRevision(), Instant.ofEpochMilli(progress().getCompleteMillis()));
  }

  public double lagSeconds() {
    return Math.max(0, nowMillis() - progress().getCompleteMillis()) / 1000.0;
  }

  /** By the clock of the member that has answered. */
  long nowMillis() {
    return status.getHistory().getNow().getTimeMillis();
  }

  /** Begins a request that the cluster takes only as long as it is in this state. */
  public ReplayRequest.Builder request() {
    var request =
        ReplayRequest.newBuilder()
            .setSourceClusterId(state().getTimelineId())
            .setAfterRevision(position().getRevision());
    request.getMirrorBuilder().setAfterSequence(position().getSequence());
    return request;
  }

  /** Returns the epoch that a promotion begins, unless it was meant for another one. */
  public long nextEpoch(Promotion request) {
    long epoch = state().getEpoch() + 1;
    if (request.getEpoch() != 0 && request.getEpoch() != epoch) {
      throw new BackupException(
          Reason.INVALID_OPTION,
          "--epoch must be %d, because this cluster has epoch %d".formatted(epoch, epoch - 1));
    }
    return epoch;
  }

  /**
   * Returns this standby after its promotion. The cluster may no longer take the login with which
   * it could be asked.
   */
  Standing promoted(StandbyState primary) {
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
