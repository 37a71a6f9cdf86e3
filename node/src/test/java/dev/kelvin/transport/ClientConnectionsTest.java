package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.Pool;
import dev.kelvin.owner.Owner;
import dev.kelvin.transport.ClientConnections.Shortage;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientConnectionsTest {
  private static final Owner SHOP = new Owner(Owner.Kind.TENANT, "shop");
  private static final Owner BANK = new Owner(Owner.Kind.USER, "bank");

  private final MemoryPlan plan = MemoryPlan.ofHeap(96 << 20);
  private ClientConnections connections = new ClientConnections(16, plan);

  private List<EmbeddedChannel> connect(Owner owner, int count) {
    var channels = Stream.generate(EmbeddedChannel::new).limit(count).toList();
    for (var channel : channels) {
      connections.add(channel);
      ClientConnection.identify(channel, () -> owner);
    }
    return channels;
  }

  /** Connects until a stream is refused. The last connection has none. */
  private List<EmbeddedChannel> streamUntilRefused(Owner owner) {
    var channels = new ArrayList<EmbeddedChannel>();
    do {
      channels.addAll(connect(owner, 1));
    } while (ClientConnection.beginStream(channels.getLast()));
    return channels;
  }

  private static List<EmbeddedChannel> closed(List<EmbeddedChannel> channels) {
    channels.forEach(EmbeddedChannel::runPendingTasks);
    return channels.stream().filter(channel -> !channel.isOpen()).toList();
  }

  @Test
  void theOwnerWithMostLosesItsLongestIdleConnection() {
    var calm = connect(BANK, 2);
    var leaked = connect(SHOP, 14);
    leaked.getFirst().writeInbound("request");
    leaked.get(2).writeOutbound("response");
    connect(BANK, 2);
    assertEquals(List.of(), closed(calm));
    assertEquals(List.of(leaked.get(1), leaked.get(3)), closed(leaked));
    assertEquals(2, connections.evictions(Shortage.DESCRIPTORS));
    assertEquals(Map.of(SHOP, 12, BANK, 4), connections.largestOwners(2));
  }

  private static void waitAMoment(EmbeddedChannel channel) {
    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  @Test
  void anAcceptedRequestGetsItsAnswerAndNoFurtherOneIsTaken() {
    var busy = connect(SHOP, 1).getFirst();
    busy.writeInbound("request");
    var idle = connect(SHOP, 16);
    waitAMoment(busy);
    assertTrue(busy.isOpen());
    assertEquals(List.of(idle.getFirst()), closed(idle));
    busy.writeOutbound("response");
    busy.writeInbound("another request");
    assertEquals(List.of("request"), List.copyOf(busy.inboundMessages()));
    waitAMoment(busy);
    waitAMoment(busy);
    assertFalse(busy.isOpen());
  }

  @Test
  void requestsThatNeverEndLockNobodyOut() {
    var stuck = connect(SHOP, 16);
    stuck.forEach(channel -> channel.writeInbound("half a request"));
    var calm = connect(BANK, 1);
    closed(stuck);
    assertEquals(List.of(stuck.getFirst()), closed(stuck));
    assertEquals(List.of(), closed(calm));
  }

  @Test
  void connectionsWithoutAStreamCloseNoStream() {
    var watching = streamUntilRefused(SHOP);
    assertEquals(15, watching.size());
    assertEquals(1, connections.refusedStreams());
    connect(SHOP, 100);
    connect(BANK, 100);
    assertEquals(List.of(), closed(watching.subList(0, 14)));
    assertTrue(ClientConnection.beginStream(watching.getFirst()));
  }

  @Test
  void streamsTakeRoomFromAnotherOwnerUntilBothHaveAsMany() {
    var first = streamUntilRefused(SHOP).subList(0, 14);
    assertEquals(8, streamUntilRefused(BANK).size());
    assertEquals(first.subList(0, 7), closed(first));
    assertEquals(1, streamUntilRefused(SHOP).size());
  }

  @Test
  void theEndOfAStreamMakesRoomForAnother() {
    var watching = streamUntilRefused(SHOP);
    ClientConnection.endStream(watching.getFirst());
    assertTrue(ClientConnection.beginStream(watching.getLast()));
  }

  @Test
  void aRelayWaitsUntilItsDescriptorIsFree() {
    var leaked = connect(SHOP, 15);
    var relayed = new AtomicBoolean();
    ClientConnection.beginRelay(connect(BANK, 1).getFirst(), () -> relayed.set(true));
    assertFalse(relayed.get());
    assertEquals(1, closed(leaked).size());
    assertTrue(relayed.get());
  }

  @Test
  void idleConnectionsLeaveMemoryForWatches() {
    connections = new ClientConnections(1_000_000, plan);
    var pool = plan.pool(Pool.CLIENTS);
    var leaked = new ArrayList<EmbeddedChannel>();
    while (connections.evictions(Shortage.MEMORY) == 0) {
      leaked.addAll(connect(SHOP, 1));
    }
    assertEquals(List.of(leaked.getFirst()), closed(leaked));
    assertEquals(0.75, (double) pool.usedBytes() / pool.limitBytes(), 0.01);
    int plain = connections.size();
    for (int i = 0; i < 100; i++) {
      leaked.addAll(connect(SHOP, 1));
      ClientConnection.beginTls(leaked.getLast());
      closed(leaked);
    }
    assertEquals(plain - 50.0, connections.size(), 2, "two with TLS for three without");
    leaked.forEach(EmbeddedChannel::finish);
    assertEquals(0, pool.usedBytes());
  }

  @Test
  void aNodeFullOfWatchesTakesConnectionsAndEndsNoWatch() {
    connections = new ClientConnections(1_000_000, plan);
    var pool = plan.pool(Pool.CLIENTS);
    assertTrue(pool.reserve().admit(pool.limitBytes()));
    closed(connect(SHOP, 1000));
    assertEquals(273, connections.size());
    assertFalse(plan.isOverdrawn());
  }
}
