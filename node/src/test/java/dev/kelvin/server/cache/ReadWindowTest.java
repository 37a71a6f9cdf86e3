package dev.kelvin.server.cache;

import static dev.kelvin.server.cache.Bytes.found;
import static dev.kelvin.server.cache.Bytes.get;
import static dev.kelvin.server.cache.Bytes.join;
import static dev.kelvin.server.cache.Bytes.set;
import static dev.kelvin.server.cache.Bytes.status;
import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import org.junit.jupiter.api.Test;

/** Pipelines of reads whose values together are much larger than the node's memory for them. */
class ReadWindowTest {
  private static final long MEMORY = 3 << 20;
  private static final int READS = 300;
  private static final String LARGE = "v".repeat(100_000);

  /** A client that reads only when the test says so. */
  private static final class SlowReader extends ChannelOutboundHandlerAdapter {
    private ChannelHandlerContext context;

    @Override
    public void flush(ChannelHandlerContext ctx) {
      context = ctx;
    }

    void read() {
      context.flush();
    }
  }

  private static Line withLargeValue(Line line) {
    return line.store("large", LARGE);
  }

  /** Makes the connection expect short answers. */
  private static Line afterShortReads(Line line) {
    line.send(join(nCopies(READS, get("none"))));
    assertArrayEquals(join(nCopies(READS, status(3))), line.answers());
    return line;
  }

  @Test
  void answersThatWaitForAnEarlierOneKeepFurtherReadsFromStarting() {
    try (var line = withLargeValue(Line.cache(MEMORY))) {
      line.replica.holdBack = true;
      line.send(set("k", "v", 0));
      line.replica.holdBack = false;
      for (int i = 0; i < READS; i++) {
        line.send(get("large"));
      }
      assertTrue(line.replica.barriers < 20, line.replica.barriers + " reads have started");
      line.replica.release();
      assertArrayEquals(join(status(1), join(nCopies(READS, found(LARGE)))), line.answers());
      assertEquals(READS, line.replica.barriers);
    }
  }

  @Test
  void largeValuesAfterShortOnesAreAllAnsweredBeforeTheNextWrite() {
    try (var line = afterShortReads(withLargeValue(Line.cache(MEMORY)))) {
      line.send(join(join(nCopies(READS, get("large"))), set("large", "new", 0), get("large")));
      assertArrayEquals(
          join(join(nCopies(READS, found(LARGE))), status(1), found("new")), line.answers());
      assertEquals(0, line.budget.bytes());
    }
  }

  @Test
  void theFirstReadIsAnsweredThoughLaterOnesHaveTakenTheRoom() {
    try (var line = afterShortReads(withLargeValue(Line.cache(MEMORY)))) {
      line.replica.holdBack = true;
      line.send(join(nCopies(READS, get("large"))));
      line.replica.holdBack = false;
      line.replica.release();
      assertArrayEquals(join(nCopies(READS, found(LARGE))), line.answers());
    }
  }

  @Test
  void jsonAnswersLargeValuesAfterShortOnes() {
    try (var line = withLargeValue(Line.json(MEMORY))) {
      line.send("{\"op\":\"get\",\"key\":\"none\"}\n".repeat(READS)).answers();
      line.send("{\"op\":\"get\",\"key\":\"large\"}\n".repeat(READS));
      assertEquals(READS, line.text().lines().filter(answer -> answer.contains(LARGE)).count());
    }
  }

  @Test
  void writesRunTogetherAfterAReadThatFilledTheWindow() {
    try (var line = Line.cache(MEMORY).store("huge", "v".repeat(1_200_000))) {
      line.send(get("huge")).answers();
      line.replica.holdBack = true;
      for (int i = 0; i < 100; i++) {
        line.send(set("k" + i, "v", 0));
      }
      assertEquals(100, line.replica.proposals.get());
    }
  }

  @Test
  void aClientThatLeavesBeforeItsReadsAreRepeatedHoldsNoMemory() {
    var line = afterShortReads(withLargeValue(Line.cache(MEMORY)));
    try (line) {
      var client = new SlowReader();
      line.channel.pipeline().addFirst(client);
      line.send(join(nCopies(READS, get("large")))).answers();
      client.read();
      assertArrayEquals(found(LARGE), line.answers());
      assertTrue(line.budget.bytes() < MEMORY / 2, line.budget.bytes() + " bytes");
    }
    assertEquals(0, line.budget.bytes());
  }

  @Test
  void writesWhoseAnswersAreUnreadHoldOnlyTheMemoryOfTheAnswers() {
    try (var line = Line.cache(10_000)) {
      var client = new SlowReader();
      line.channel.pipeline().addFirst(client);
      for (int i = 0; i < 100; i++) {
        line.send(set("k" + i, "v".repeat(900), 0)).answers();
      }
      client.read();
      assertArrayEquals(join(nCopies(100, status(1))), line.answers());
    }
  }
}
