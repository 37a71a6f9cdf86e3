package dev.kelvin.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PoolShareTest {
  private final MemoryPool whole = Plans.pool(12_000);

  @Test
  void tenantsThatTakeAllTheyGetLeaveRoomForTheNext() {
    var floods = Stream.generate(() -> whole.share(true).reserve()).limit(3).toList();
    for (int i = 0; i < 1000; i++) {
      floods.forEach(flood -> flood.admit(10));
    }
    floods.forEach(flood -> assertEquals(3000, (double) flood.bytes(), 10));
    assertTrue(whole.share(true).reserve().admit(1400));
    assertEquals(0, whole.refusals());
    floods.forEach(Reservation::close);
    assertEquals(1400, whole.usedBytes());
  }

  @Test
  void aTenantWaitsForItsOwnMemoryAndHoldsUpNobody() {
    var share = whole.share(true);
    var held = share.reserve();
    assertTrue(held.admit(5000));
    var granted = new ArrayList<Boolean>();
    share.reserve().await(2000, 0, () -> false, granted::add);
    assertTrue(whole.reserve().admit(1000));
    assertTrue(whole.share(true).reserve().admit(1000));
    assertEquals(List.of(), granted);
    held.close();
    assertEquals(List.of(true), granted);
  }

  @Test
  void oneRequestThatIsLargerThanAShareWaitsUntilThePoolHasRoom() throws Exception {
    var others = whole.reserve();
    assertTrue(others.admit(8000));
    var granted = new CompletableFuture<Boolean>();
    whole.share(true).reserve().await(9000, 0, () -> false, granted::complete);
    assertFalse(granted.isDone());
    others.close();
    assertTrue(granted.get(10, TimeUnit.SECONDS));
  }
}
