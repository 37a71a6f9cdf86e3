package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.NodeStatus.Disk;
import org.junit.jupiter.api.Test;

class SizeLimitTest {
  private static final long MIB = 1 << 20;
  private static final long SHARED_BYTES = 100_000 * MIB;

  private final Given given = Given.cluster(3);

  private void nodesHave(long sizeBytes, long neededBytes) {
    given.wantedBytes = 256 * MIB;
    given
        .pods
        .values()
        .forEach(pod -> pod.disk = new Disk(sizeBytes, neededBytes, SHARED_BYTES, false, 0));
  }

  private String risk() {
    return given.condition(Condition.Type.AT_RISK).reason();
  }

  @Test
  void aClusterBeyondItsSizeGetsNoLimitAndIsAtRiskUntilTheSizeIsRaised() {
    nodesHave(SHARED_BYTES, 200 * MIB);
    given.pod(2).disk = new Disk(SHARED_BYTES, 300 * MIB, SHARED_BYTES, false, 0);
    assertFalse(SizeLimit.fits(given.facts()));
    assertEquals("SizeExceeded", risk());
    assertTrue(given.condition(Condition.Type.AT_RISK).message().contains("to 1024Mi"));

    given.wantedBytes = 1024 * MIB;
    assertTrue(SizeLimit.fits(given.facts()));
    assertEquals("NoRisk", risk());
  }

  @Test
  void membersThatCannotTellTheirNeedKeepTheLimitAway() {
    nodesHave(SHARED_BYTES, 100 * MIB);
    given.pod(0).disk = new Disk(SHARED_BYTES, 0, 0, false, 0);
    assertFalse(SizeLimit.fits(given.facts()), "an earlier version");
    nodesHave(SHARED_BYTES, 100 * MIB);
    given.pod(0).down();
    assertFalse(SizeLimit.fits(given.facts()), "a member that is down");
    assertEquals("NoRisk", risk());
  }

  @Test
  void aClaimNeedsNoGrowthAsLongAsItsFileSystemHasTheSize() {
    nodesHave(256 * MIB, 100 * MIB);
    given.claims.put(0, Given.claim(0, given.marked, 128 * MIB, false));
    given.claims.put(1, Given.claim(1, given.marked, 128 * MIB, false));
    given.claims.put(2, Given.claim(2, given.marked, 128 * MIB, false));
    given.volumeBytes = given.wantedBytes;
    assertEquals("AsSpecified", given.waits());
    given.wantedBytes = SHARED_BYTES + 1;
    given.volumeBytes = given.wantedBytes;
    assertEquals(Given.applyChildren(4, given.wantedBytes), given.step());
  }

  @Test
  void aClusterThatIsFullWithinItsLimitKeepsIt() {
    nodesHave(256 * MIB, 260 * MIB);
    assertTrue(SizeLimit.fits(given.facts()));
    assertEquals("NoRisk", risk());
  }
}
