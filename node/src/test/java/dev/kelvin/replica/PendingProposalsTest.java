package dev.kelvin.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Plans;
import dev.kelvin.replica.Replica.Completion;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
  private static final Completion NOBODY =
      new Completion() {
        @Override
        public void done(Outcome outcome) {}

        @Override
        public void failed(Failure failure) {}
      };

  private static PendingProposals requests(int capacity, long maxBytes) {
    return new PendingProposals(capacity, new ProposalMemory(Plans.pool(maxBytes)).own, 0);
  }

  private static PendingProposals.Pending register(PendingProposals requests, int size) {
    return requests.register(n -> new byte[size], size, false, Runnable::run, NOBODY, 100);
  }

  @Test
  void aRequestIsTakenOnce() {
    var requests = requests(8, 1000);
    var pending = register(requests, 10);
    assertTrue(requests.contains(pending.request));
    assertEquals(pending, requests.take(pending.request));
    assertNull(requests.take(pending.request));
    assertFalse(requests.contains(pending.request));
  }

  @Test
  void theNumberOfPendingRequestsIsLimited() {
    var requests = requests(4, 1000);
    var first = register(requests, 1);
    for (int i = 0; i < 3; i++) {
      assertNotNull(register(requests, 1));
    }
    assertNull(register(requests, 1));
    requests.take(first.request);
    assertNotNull(register(requests, 1));
  }

  @Test
  void manyPendingRequestsInARowLeaveTheOtherSlotsUsable() {
    var requests = requests(64, 1000);
    for (int i = 0; i < 32; i++) {
      assertNotNull(register(requests, 1));
    }
    for (int i = 0; i < 100; i++) {
      var pending = register(requests, 1);
      assertNotNull(pending);
      assertEquals(pending, requests.take(pending.request));
    }
  }

  @Test
  void theBytesOfPendingRequestsAreLimited() {
    var requests = requests(64, 100);
    var first = register(requests, 60);
    assertNull(register(requests, 60));
    assertNotNull(register(requests, 40));
    requests.take(first.request);
    assertNotNull(register(requests, 60));
  }

  @Test
  void anOldNumberDoesNotFindTheRequestThatTookItsSlot() {
    var requests = requests(2, 1000);
    var first = register(requests, 1);
    requests.take(first.request);
    register(requests, 1);
    var second = register(requests, 1);
    assertNotNull(second);
    assertNull(requests.take(first.request));
    assertFalse(requests.contains(first.request));
  }

  @Test
  void aRejectedRequestGetsItsPayloadBack() {
    var returned = new ArrayList<String>();
    var completion =
        new Completion() {
          @Override
          public void done(Outcome outcome) {}

          @Override
          public void rejected(Outcome.Failed outcome, Supplier<byte[]> payload) {
            returned.add(new String(payload.get(), UTF_8));
          }

          @Override
          public void failed(Failure failure) {}
        };
    var client = new Principal("ann", 7);
    var command =
        CommandCodec.standard().encode(CommandKind.PUT, 1, 2, 3, client, "put".getBytes(UTF_8));
    var answers = new CallbackBatch();
    requests(2, 1000)
        .register(_ -> command, 3, false, Runnable::run, completion, 100)
        .done(new Outcome.Failed(ApiError.OLD_AUTH_REVISION), answers);
    answers.flush();
    assertEquals(List.of("put"), returned);
  }
}
