package dev.kelvin.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.auth.Users;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Rolls a cluster under load between a release without users and roles and one with them. The
 * second version of commands is written only for users and roles, and only if every member reads
 * it.
 */
class FormatRollTest {
  private static final CommandCodec OLD = new CommandCodec(1);
  private static final CommandCodec NEW = CommandCodec.standard();

  /** Formats of the commands applied so far. */
  private final TreeSet<Integer> applied = new TreeSet<>();

  private final Simulation simulation = new Simulation(42, new Formats(), null);
  private final World world = simulation.world();

  private final class Formats implements Sabotage {
    @Override
    public StateMachine stateMachine(StateMachine stateMachine, Memory memory) {
      return new PassingOn(stateMachine) {
        @Override
        public void apply(List<Entry> entries, Listener listener) {
          inner.apply(entries, listener);
          entries.stream()
              .filter(entry -> entry.kind() != EntryKind.NOOP)
              .forEach(entry -> applied.add((int) entry.data()[0]));
        }
      };
    }
  }

  @AfterEach
  void free() {
    world.close();
  }

  @Test
  void aClusterWithoutUsersCanGoBack() {
    startOn(OLD);
    roll(NEW, 2);
    work();
    roll(OLD, 1);
    work();
    assertEquals(Set.of(1), applied);
    simulation.comeToRestAndCheck();
    assertTrue(simulation.clients().history().size() > 100, "there was traffic");
  }

  @Test
  void usersWaitForTheLastMember() {
    startOn(OLD);
    var nodes = world.machines();
    rollOne(nodes.get(0), NEW, 2);
    rollOne(nodes.get(1), NEW, 2);
    var refusal = assertInstanceOf(Outcome.Failed.class, addRole(nodes.get(0)));
    assertTrue(
        refusal.error().text().contains("(n3) runs an earlier release"), refusal.error().text());
    work();
    assertEquals(Set.of(1), applied);

    rollOne(nodes.get(2), NEW, 2);
    assertInstanceOf(Outcome.AuthDone.class, addRole(nodes.get(0)));
    work();
    assertEquals(Set.of(1, 2), applied);
    simulation.comeToRestAndCheck();
  }

  @Test
  void stopsAndSaysSoWhereItMeetsAFormatItCannotRead() {
    startOn(NEW);
    world.machines().forEach(node -> announce(node, 2));
    var refusals = new ArrayList<String>();
    world.whenRefused((node, why) -> refusals.add(node.name() + ": " + why.getMessage()));
    addRole(world.machines().getFirst());
    var node = world.machines().getLast();
    simulation.until("it has applied the change", () -> node.store().auth().used());
    node.kill("to be replaced by an older release");
    node.release(OLD);
    node.restart();
    simulation.until("the refusal", () -> !refusals.isEmpty());
    assertEquals(
        List.of(
            node.name()
                + ": entry of format version 2; start the version of Kelvin that wrote it, or a later one"),
        refusals);
    assertFalse(node.running(), "it stopped");
    work();

    node.release(NEW);
    node.restart();
    simulation.comeToRestAndCheck();
  }

  /** Returns the outcome of the first change of users and roles that has one. */
  private Outcome addRole(SimNode node) {
    var payload = Users.addRole("r").toByteArray();
    var outcomes = new ArrayList<Outcome>();
    node.propose(
        CommandKind.AUTH,
        payload,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            outcomes.add(outcome);
          }

          @Override
          public void failed(Replica.Failure failure) {
            node.propose(CommandKind.AUTH, payload, this);
          }
        });
    simulation.until("an outcome", () -> !outcomes.isEmpty());
    return outcomes.getFirst();
  }

  private void startOn(CommandCodec release) {
    world.nodes().forEach(node -> node.release(release));
    simulation.foundCluster(3);
    simulation.clients().start();
    work();
  }

  /** Lets clients work for a while. */
  private void work() {
    long operations = world.tally().of(SimEvent.OPERATIONS) + 60;
    simulation.until("more operations", () -> world.tally().of(SimEvent.OPERATIONS) >= operations);
  }

  private void roll(CommandCodec release, int reads) {
    List.copyOf(world.machines()).forEach(node -> rollOne(node, release, reads));
  }

  private void rollOne(SimNode node, CommandCodec release, int reads) {
    node.kill("to be replaced by another release");
    node.release(release);
    node.restart();
    announce(node, reads);
  }

  /** The member says which format it reads, as it does after every start. */
  private void announce(SimNode node, int reads) {
    simulation.until(
        node.name() + " has announced format " + reads,
        () -> {
          boolean known =
              world.machines().stream()
                  .allMatch(
                      other ->
                          other.running()
                              && other.store().cluster().member(node.member()).stream()
                                  .anyMatch(member -> member.format() == reads));
          if (!known) {
            claim(node, reads);
          }
          return known;
        });
  }

  private long lastClaim;

  private void claim(SimNode node, int reads) {
    if (world.scheduler().now() < lastClaim + Scheduler.SECOND) {
      return;
    }
    lastClaim = world.scheduler().now();
    var claim =
        new MemberChange.Claim(
            node.member(),
            node.member(),
            node.name(),
            List.of("http://" + node.name() + ":2380"),
            List.of(),
            reads);
    node.propose(CommandKind.MEMBER, MemberChangeCodec.encode(claim), IGNORED);
  }

  private static final Replica.Completion IGNORED =
      new Replica.Completion() {
        @Override
        public void done(Outcome outcome) {}

        @Override
        public void failed(Replica.Failure failure) {}
      };
}
