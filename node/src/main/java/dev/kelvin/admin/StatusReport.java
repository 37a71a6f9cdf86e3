package dev.kelvin.admin;

import com.google.common.collect.Maps;
import dev.kelvin.commandline.Version;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.datadir.OtherHistories;
import dev.kelvin.datadir.StartException;
import dev.kelvin.format.Feature;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.Vitals;
import dev.kelvin.store.HoldReport;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.trace.ClientCounts;
import dev.kelvin.transport.ClientDrain;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the status of a node to the admin service. */
public final class StatusReport {
  private final ManagedNode node;
  private final DataDirectory directory;
  private final NodeConfig config;
  private final String restoredDigest;
  private volatile Supplier<Optional<Vitals>> vitals = Optional::empty;

  public StatusReport(ManagedNode node, DataDirectory directory, NodeConfig config) {
    this.node = node;
    this.config = config;
    this.directory = directory;
    restoredDigest =
        config
            .restoration()
            .filter(_ -> !config.bootstrap())
            .map(from -> EtcdDirectory.digest(from.file()))
            .orElse("");
  }

  /** Empty unless this node was restored as one of several members. */
  public String restoredDigest() {
    return restoredDigest;
  }

  /** Sets where the vitals come from. The servers know them, and start later. */
  public void vitalsFrom(Supplier<Optional<Vitals>> source) {
    vitals = source;
  }

  StatusResponse status(StatusRequest request) {
    var status = status().toBuilder();
    if (request.getWithVitals()) {
      vitals.get().ifPresent(status::setVitals);
    }
    node.group()
        .filter(_ -> status.getMembersSettled())
        .ifPresent(
            group ->
                status.setContinuity(
                    LogPositions.continuity(request.getSeenPosition(), group.store())));
    return status.build();
  }

  ActivityResponse activity() {
    var response = ActivityResponse.newBuilder().setMemberId(node.identity().memberId());
    var late = node.group().map(group -> group.leaseHolders().lateLeases()).orElse(List.of());
    ClientCounts.PROCESS
        .activity()
        .ifPresent(activity -> response.setActivity(activity.toBuilder().addAllLateLeases(late)));
    return response.build();
  }

  public StatusResponse status() {
    var identity = node.identity();
    var said =
        StatusResponse.newBuilder()
            .setState(state())
            .setName(config.name())
            .setIncarnation(identity.incarnation())
            .setMemberId(identity.memberId())
            .setClusterId(identity.clusterId())
            .setLeaderSilenceMs(node.leaderSilenceMillis())
            .setVersion(config.version())
            .setCommit(Version.COMMIT)
            .setJsonAddress(config.advertisedAddresses().jsonAddress())
            .setPeerUrl(
                config
                    .advertisedAddresses()
                    .peerUrlsOf(identity.memberId(), node.cluster())
                    .getFirst())
            .setFormat(Feature.NEWEST_COMMAND_VERSION)
            .setRestored(config.restoration().isPresent())
            .setRestoredDigest(restoredDigest)
            .setCertificates(config.peerTls().digest())
            .setDamage(node.damage())
            .addAllOtherHistories(OtherHistories.describe(directory))
            .setDrain(ClientDrain.PROCESS.state())
            .setDiskReserveBytes(config.storage().reserve().baseBytes())
            .setJoinRefusal(node.joinRefusal())
            .setRestoreRefusal(
                identity.isMember() || node.restorer().running() ? "" : node.restorer().refusal());
    disk(said);
    var running = node.group();
    if (running.isEmpty()) {
      return said.build();
    }
    var group = running.get();
    var raft = group.replica().status();
    var cluster = group.store().cluster();
    said.setTerm(raft.term())
        .setLeader(raft.leader())
        .setCommitIndex(raft.commit())
        .setAppliedIndex(raft.applied())
        .setShortOfSpace(group.replica().space().isShort())
        .setDiskReserveBytes(config.storage().reserve().bytes(group.store().files().sizes()))
        .setShortcuts(group.replica().meter().takesShortcuts())
        .putAllClockOffsetsMillis(
            Maps.filterValues(node.peerMeters().clocks().offsetsMillis(), offset -> offset != 0))
        .setLag(raft.commit() - raft.applied())
        .setMembersSettled(raft.membersSettled())
        .setLastIndex(group.log().lastIndex())
        .setLastTerm(group.log().lastTerm())
        .setRevision(group.store().revision())
        .setLogSize(group.log().sizeOnDisk())
        .setStoreSize(group.store().sizeOnDisk())
        .setCompactsForSpace(group.compactsForSpace())
        .setReclaimableBytes(group.reclaimableBytes())
        .setClusterFormat(Journals.clusterFormat(group.store().journal()))
        .setMigration(group.store().journal().getMigration())
        .addAllAncestors(cluster.ancestors());
    var standing = group.replica().standing();
    var trouble =
        standing.text(
            member ->
                cluster
                    .member(member)
                    .map(Member::name)
                    .filter(name -> !name.isEmpty())
                    .orElse("%016x".formatted(member)));
    if (standing.answersClients()) {
      said.setQuorumWait(trouble);
    } else {
      said.setAbstention(trouble);
    }
    if (raft.membersSettled()) {
      said.setLogPosition(LogPositions.of(group.store()));
    }
    var journal = group.store().journal();
    said.setStandby(journal.getStandby())
        .setStandbyLagMillis(Standbys.lagMillis(journal, System.currentTimeMillis()))
        .setUnstored(Standbys.hasUnstoredChanges(journal, said.getRevision()));
    var holds = HoldReport.of(group.store(), System.currentTimeMillis());
    said.addAllHolds(holds.holds())
        .addAllExpiredHolds(holds.expired())
        .putAllHoldDestinations(holds.destinations())
        .setHoldsSuspended(holds.suspended());
    cluster.members().forEach(m -> said.addMembers(AdminMessages.member(m, raft)));
    group
        .store()
        .alarms()
        .forEach(a -> said.addAlarmsBuilder().setMemberId(a.member()).setType(a.name()));
    return said.build();
  }

  private State state() {
    return switch (node.state()) {
      case WAITING ->
          node.restorer().running()
              ? State.RESTORING
              : node.joining() ? State.JOINING : State.WAITING;
      case STARTING -> State.STARTING;
      case LEARNER -> State.LEARNER;
      case VOTER -> State.VOTER;
      case ABSTAINING ->
          node.cluster().member(node.identity().memberId()).filter(Member::learner).isPresent()
              ? State.LEARNER
              : State.VOTER;
      case DAMAGED -> State.DAMAGED;
      case REMOVED -> State.REMOVED;
      case STOPPING -> State.STOPPING;
    };
  }

  private void disk(StatusResponse.Builder said) {
    try {
      var space =
          node.group()
              .map(RaftGroup::volume)
              .orElseGet(() -> directory.volume(config.storage().diskSize()))
              .measure();
      said.setDiskSize(space.totalBytes())
          .setDiskFree(space.usableBytes())
          .setDataBytes(space.fileBytes())
          .setFileSystemBytes(space.fileSystemBytes());
    } catch (IOException | StartException e) {
      // The sizes stay 0 because they are unknown. The rest of the status is still useful.
      said.clearDiskSize().clearDiskFree();
    }
  }
}
