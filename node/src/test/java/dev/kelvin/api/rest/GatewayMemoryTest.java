package dev.kelvin.api.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.api.ResponseMemory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayMemoryTest {
  private static final int SHORT = 10_000;
  private static final int LONG = 80_000;

  private final ResponseMemory budget = new ResponseMemory(100_000);
  private final GatewayMemory first = new GatewayMemory(budget);
  private final GatewayMemory second = new GatewayMemory(budget);
  private final List<Boolean> answers = new ArrayList<>();

  @Test
  void aLongCallWaitsUntilAnotherIsOver() {
    assertTrue(first.take(LONG));
    assertFalse(second.take(LONG));
    second.await(LONG, 0, answers::add);
    assertEquals(List.of(), answers);
    first.close();
    assertEquals(List.of(true), answers);
    assertTrue(second.take(LONG));
    second.close();
    assertEquals(0, budget.taken());
  }

  @Test
  void aResponseThatCannotWaitFindsSomeMemoryAfterTheOthersTookAll() {
    assertTrue(first.take(budget.most() + SHORT));
    assertFalse(second.take(4 * SHORT));
    second.allowOverdraft();
    assertTrue(second.take(4 * SHORT));
    assertFalse(second.take(LONG));
    assertTrue(new GatewayMemory(budget).take(SHORT), "a short call");
  }

  @Test
  void aCallThatNeedsLessThanItWaitedForLetsTheNextOneBegin() {
    first.await(LONG, 0, _ -> {});
    second.await(LONG, 0, answers::add);
    assertTrue(first.take(3 * SHORT));
    assertEquals(List.of(), answers);
    first.trim();
    assertEquals(List.of(true), answers);
    first.close();
    second.close();
    assertEquals(0, budget.taken());
  }

  @Test
  void aShortCallNeverWaits() {
    assertTrue(first.take(LONG));
    second.await(SHORT, 0, answers::add);
    assertEquals(List.of(true), answers);
    assertTrue(second.take(SHORT));
  }

  @Test
  void aCallThatNeedsMoreThanThereIsIsRefusedAtOnce() {
    first.await(2 * LONG, 0, answers::add);
    assertEquals(List.of(false), answers);
  }

  @Test
  void aClientThatLeavesWhileItWaitsHoldsUpNobodyAndTakesNoMemory() {
    assertTrue(first.take(LONG));
    second.await(LONG, 0, _ -> {});
    var third = new GatewayMemory(budget);
    third.await(3 * SHORT, 0, answers::add);
    second.close();
    assertEquals(List.of(true), answers);
    third.close();
    first.close();
    assertEquals(0, budget.taken());
  }
}
