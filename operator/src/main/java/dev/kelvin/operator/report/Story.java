package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.decide.Alarms;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Conditions;
import dev.kelvin.operator.decide.OtherHistories;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.Wanted;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The content of an event about a cluster. Read in order, the events tell what happened to it.
 *
 * @param reason reason of the event, in CamelCase
 * @param message explanation for people
 * @param warning whether the event has the type Warning instead of Normal
 */
public record Story(String reason, String message, boolean warning) {

  /**
   * @return empty if the step causes no event
   */
  public static Optional<Story> of(Wanted wanted, Step step) {
    return Optional.ofNullable(
        switch (step) {
          case Step.Wait _,
              Step.LabelLeader _,
              Step.MarkFounding _,
              Step.MarkClaimUids _,
              Step.RecordAuth _ ->
              null;
          case Step.ApplyChildren(int size, _, _, _) ->
              normal("ChildrenApplied", "applies the StatefulSet, with %d pods", size);
          case Step.CreateAuthority _ -> normal("AuthorityCreated", "makes a new CA");
          case Step.ApplyCertificates(boolean renewed) ->
              renewed
                  ? normal("CertificatesRenewed", "makes new certificates")
                  : normal("AuthorityTrusted", "has nodes and applications trust the new CA, too");
          case Step.ApplyUserSecret(var user) ->
              normal("UserSecretWritten", "writes the Secret of the user %s", user);
          case Step.CreatePassword(var user) ->
              normal("PasswordCreated", "makes a password for the user %s", user);
          case Step.ApplyRole(var name, boolean added, _, _) ->
              added
                  ? normal("RoleAdded", "adds the role %s", name)
                  : normal("RoleChanged", "changes the permissions of the role %s", name);
          case Step.ApplyUser user -> changed(user);
          case Step.DeleteRole(var name) ->
              normal("RoleDeleted", "deletes the role %s, which the spec no longer declares", name);
          case Step.DeleteUser(var name) ->
              normal("UserDeleted", "deletes the user %s, which the spec no longer declares", name);
          case Step.EnableAuth _ -> normal("AuthEnabled", "has clients log in from now on");
          case Step.DisableAuth _ ->
              normal("AuthDisabled", "lets clients do everything without a login again");
          case Step.RecordFounding(var founding) ->
              normal(
                  "FoundingRecorded",
                  "cluster %s is to be founded",
                  Records.hex(founding.clusterId()));
          case Step.AdoptFounding(var founding) ->
              warning(
                  "FoundingAdopted",
                  "found traces of cluster %s, and goes on as that one",
                  Records.hex(founding.clusterId()));
          case Step.Bootstrap(int ordinal, var founding, boolean snapshot) ->
              founded(wanted, wanted.pod(ordinal), founding, snapshot);
          case Step.Join(int ordinal, _, _) ->
              normal("Joining", "%s is to join", wanted.pod(ordinal));
          case Step.Introduce(var ordinals) ->
              normal(
                  "MembersIntroduced",
                  "tells %d members each other's new addresses",
                  ordinals.size());
          case Step.Promote(_, long member) ->
              normal("Promoted", "learner %s is to be a voter", Records.hex(member));
          case Step.Remove(_, long member, int ordinal, var why) ->
              normal(
                  "MemberRemoved",
                  "removes member %s of %s: %s",
                  Records.hex(member),
                  wanted.pod(ordinal),
                  why);
          case Step.Drain(int ordinal, _) ->
              normal(
                  "Draining", "sends the clients of %s to the other members", wanted.pod(ordinal));
          case Step.Transfer(_, _, int ordinal, var why) ->
              normal("LeaderMoved", "moves leadership to %s: %s", wanted.pod(ordinal), why);
          case Step.SetAside(int ordinal, long member) ->
              normal(
                  "DataSetAside",
                  "%s sets the data of removed member %s aside",
                  wanted.pod(ordinal),
                  Records.hex(member));
          case Step.DeletePod(int ordinal, _, _, var why) ->
              normal("PodRenewed", "deletes %s: %s", wanted.pod(ordinal), why);
          case Step.StopPod(int ordinal, _) ->
              normal("PodStopped", "stops %s for the hibernation", wanted.pod(ordinal));
          case Step.Wake(int size) -> normal("Waking", "wakes the cluster, with %d pods", size);
          case Step.ForceDeletePod(int ordinal, _) ->
              warning(
                  "PodForced",
                  "deletes %s by force: its Kubernetes node is unreachable, and it is no member",
                  wanted.pod(ordinal));
          case Step.DeleteClaim(var claim, var why) ->
              normal(
                  "ClaimDeleted",
                  "deletes the volume claim of %s: %s",
                  wanted.pod(claim.ordinal()),
                  why);
          case Step.MarkSpare(var claim, boolean spare) ->
              spare
                  ? normal(
                      "SpareAdded", "%s is the spare of a replacement", wanted.pod(claim.ordinal()))
                  : normal("SpareKept", "%s stays, with its volume", wanted.pod(claim.ordinal()));
          case Step.MarkAbandoned(var claim, long cluster) ->
              cluster == 0
                  ? normal(
                      "VolumeKept",
                      "%s keeps its member and its volume",
                      wanted.pod(claim.ordinal()))
                  : normal(
                      "VolumeAbandoned", "gives up the volume of %s", wanted.pod(claim.ordinal()));
          case Step.GrowVolume(var claim, long bytes) ->
              normal(
                  "VolumeGrows",
                  "the volume of %s is to have %s",
                  wanted.pod(claim.ordinal()),
                  Sizes.quantity(bytes));
          case Step.RenewStatefulSet _ ->
              normal(
                  "StatefulSetRenewed",
                  "creates the StatefulSet again for the new spec.storage, and keeps its pods");
          case Step.Demote(_, boolean primary) ->
              primary
                  ? normal("Demoted", "makes the cluster a standby, which takes no writes")
                  : normal("StandbyPasswordSet", "gives the standby the password in root's Secret");
          case Step.StartTask(var task) -> normal("TaskStarted", "starts the task %s", task.word());
          case Step.DeleteTask(var task) ->
              normal("TaskDeleted", "deletes the task %s", task.word());
          case Step.SkipRevisions _ -> skipped("the operator has the cluster skip revisions");
          case Step.RecordSkip _ -> skipped("the cluster has skipped revisions");
          case Step.RecordRecovery(var recovery) -> recorded(wanted, recovery);
          case Step.Recover(var recovery) ->
              warning(
                  "Recovering",
                  "%s goes on alone as cluster %s",
                  wanted.pod(recovery.survivor()),
                  Records.hex(recovery.to()));
        });
  }

  /**
   * The event about a condition. There is one if writes of clients are or may be refused, if data
   * is in danger, or if Kubernetes refuses something that the cluster needs.
   *
   * @param before the present status, or null
   * @return empty if the status already has this reason, or if the condition causes no event
   */
  public static Optional<Story> of(KvClusterStatus before, Condition condition) {
    boolean known =
        before != null
            && before.conditions() != null
            && before.conditions().stream()
                .anyMatch(
                    c ->
                        c.getType().equals(condition.type().word())
                            && c.getReason().equals(condition.reason()));
    boolean serious =
        condition.type() == Condition.Type.DEGRADED
            && Stream.of(Alarms.REASONS, Conditions.SERIOUS)
                .anyMatch(reasons -> reasons.contains(condition.reason()));
    // MemberStories has an event for each other history.
    boolean risk =
        condition.type() == Condition.Type.AT_RISK
            && !condition.reason().equals(OtherHistories.REASON);
    return (serious || risk) && condition.holds() && !known
        ? Optional.of(new Story(condition.reason(), condition.message(), true))
        : Optional.empty();
  }

  private static Story founded(Wanted wanted, String pod, Founding founding, boolean snapshot) {
    var cluster = Records.hex(founding.clusterId());
    if (!snapshot) {
      var why = wanted.founding().isPresent() ? " empty, because the target has no backup" : "";
      return normal("Founded", "%s founds cluster %s%s", pod, cluster, why);
    }
    var message = "%s founds cluster %s from the snapshot";
    return wanted.founding().filter(Wanted.FromSnapshot::bumped).isPresent()
        ? normal("Founded", message, pod, cluster)
        : warning(
            "Founded",
            message
                + ", at its revision: clients that saw later ones may wait for events in vain; without"
                + " bumpRevision: 0 they are told to begin anew",
            pod,
            cluster);
  }

  private static Story skipped(String what) {
    return warning(
        "RevisionsSkipped",
        "the volumes were restored from a copy, and later writes are lost: %s, so that clients are told to read again",
        what);
  }

  private static Story changed(Step.ApplyUser user) {
    return user.added()
        ? normal("UserAdded", "adds the user %s", user.name())
        : user.password()
            ? normal("PasswordChanged", "gives the user %s the password in its Secret", user.name())
            : normal("UserChanged", "changes the roles of the user %s", user.name());
  }

  private static Story recorded(Wanted wanted, Recovery recovery) {
    return switch (recovery.outcome()) {
      case BEGUN ->
          warning(
              "RecoveryBegun",
              "recovery %s begins with %s",
              recovery.name(),
              wanted.pod(recovery.survivor()));
      case DONE -> normal("RecoveryDone", "recovery %s is done", recovery.name());
      case REFUSED ->
          warning(
              "RecoveryRefused",
              "recovery %s is refused: a quorum answers%s; the name is spent",
              recovery.name(),
              recovery.member() == 0
                  ? ""
                  : ", or %s lost its data".formatted(wanted.pod(recovery.survivor())));
    };
  }

  private static Story normal(String reason, String message, Object... values) {
    return new Story(reason, message.formatted(values), false);
  }

  private static Story warning(String reason, String message, Object... values) {
    return new Story(reason, message.formatted(values), true);
  }
}
