package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.History;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates the answers of nodes into facts. */
public final class Nodes {
  private Nodes() {}

  /**
   * @param names names of the cluster's objects
   * @param pod name of the pod that was asked. By now its address may belong to another pod, whose
   *     answer does not count.
   * @param since since when the node has not answered, in case this answer does not count
   */
  public static Answer answer(Names names, String pod, StatusResponse status, Instant since) {
    var state = state(status.getState());
    if (!status.getName().equals(pod) || state.isEmpty() || status.getBrief()) {
      return new Answer.Unreachable(since);
    }
    return new NodeStatus(
        state.get(),
        status.getIncarnation(),
        status.getMemberId(),
        status.getClusterId(),
        status.getAncestorsList(),
        status.getTerm(),
        status.getLeader(),
        status.getMembersSettled(),
        status.getCommitIndex(),
        status.getLag(),
        status.getLastTerm(),
        status.getLastIndex(),
        Stream.of(status.getDamage(), status.getJoinRefusal())
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElse(status.getRestoreRefusal()),
        status.getShortOfSpace(),
        status.getAlarmsList().stream()
            .map(a -> new NodeStatus.Alarm(a.getMemberId(), a.getType()))
            .toList(),
        status.getLeaderSilenceMs() < 0
            ? Optional.empty()
            : Optional.of(Duration.ofMillis(status.getLeaderSilenceMs())),
        status.getVersion(),
        status.getFormat(),
        status.getCertificates(),
        status.getMembersList().stream().map(m -> member(names, m)).toList(),
        status.getDiskSize() > 0
            && status.getDiskFree() - status.getDiskReserveBytes() + status.getReclaimableBytes()
                < (status.getStoreSize() - status.getReclaimableBytes()) / 2,
        disk(status),
        migration(status),
        standby(status),
        switch (status.getDrain()) {
          case SERVING, DRAIN_UNKNOWN, UNRECOGNIZED -> NodeStatus.Drain.NONE;
          case DRAINING -> NodeStatus.Drain.BEGUN;
          case DRAINED -> NodeStatus.Drain.DONE;
        },
        history(status));
  }

  private static History history(StatusResponse status) {
    return new History(
        status.getAbstention(),
        status.getLogPosition(),
        switch (status.getContinuity()) {
          case CONTINUITY_UNKNOWN, UNRECOGNIZED -> History.Continuity.UNKNOWN;
          case KEPT -> History.Continuity.KEPT;
          case WENT_BACK -> History.Continuity.WENT_BACK;
          case WENT_BACK_AND_SKIPPED -> History.Continuity.WENT_BACK_AND_SKIPPED;
        },
        status.getOtherHistoriesList());
  }

  /** A node that was short of space takes writes again with an eighth more than its reserve. */
  private static NodeStatus.Disk disk(StatusResponse status) {
    long files = status.getDataBytes();
    return new NodeStatus.Disk(
        status.getDiskSize(),
        files == 0 ? 0 : files + status.getDiskReserveBytes() * 9 / 8,
        status.getFileSystemBytes(),
        status.getCompactsForSpace(),
        status.getStoreSize());
  }

  private static Migration.Progress migration(StatusResponse status) {
    var migration = status.getMigration();
    return new Migration.Progress(
        switch (migration.getPhase()) {
          case NONE, UNRECOGNIZED -> Migration.Phase.NONE;
          case FOLLOWING -> Migration.Phase.FOLLOWING;
          case DONE -> Migration.Phase.DONE;
          case ABANDONED -> Migration.Phase.ABANDONED;
        },
        Math.max(0, migration.getSourceRevision() - status.getRevision()));
  }

  private static Standby standby(StatusResponse status) {
    var standby = status.getStandby();
    return new Standby(
        switch (standby.getRole()) {
          case PRIMARY -> Standby.Role.PRIMARY;
          case FENCED -> Standby.Role.FENCED;
          case STANDBY, UNRECOGNIZED -> Standby.Role.STANDBY;
        },
        standby.getTimelineId(),
        standby.getEpoch(),
        status.getRevision(),
        status.getUnstored(),
        Duration.ofMillis(Math.max(0, status.getStandbyLagMillis())),
        standby.getProgress().getReason(),
        standby.getProgress().getMessage(),
        standby.getProgress().getMatchedRevision(),
        standby.getFailover().getRevision(),
        standby.getRecovered());
  }

  private static Optional<NodeStatus.State> state(State state) {
    return Optional.ofNullable(
        switch (state) {
          case WAITING -> NodeStatus.State.WAITING;
          case RESTORING -> NodeStatus.State.RESTORING;
          case JOINING -> NodeStatus.State.JOINING;
          case STARTING -> NodeStatus.State.STARTING;
          case LEARNER -> NodeStatus.State.LEARNER;
          case VOTER -> NodeStatus.State.VOTER;
          case REMOVED -> NodeStatus.State.REMOVED;
          case DAMAGED -> NodeStatus.State.DAMAGED;
          case STOPPING -> NodeStatus.State.STOPPING;
          case STATE_UNSPECIFIED, UNRECOGNIZED -> null;
        });
  }

  private static Member member(Names names, dev.kelvin.proto.care.Member m) {
    var peer = m.getPeerUrlsCount() == 0 ? "" : hostAndPort(m.getPeerUrls(0));
    var pod = peer.split("[.:]", 2)[0];
    boolean ours = peer.equals(names.host(pod) + ":" + Names.PEER_PORT);
    return new Member(
        m.getId(),
        ours ? Ordinals.of(names.cluster(), pod).orElse(-1) : -1,
        peer,
        m.getLearner(),
        m.getIncarnation(),
        m.getMatchIndex(),
        m.getActive());
  }

  /** Earlier versions let a node announce an invalid URL, so the text may be no address. */
  private static String hostAndPort(String url) {
    return url.replaceFirst("^https?://", "");
  }
}
