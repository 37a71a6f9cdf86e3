package dev.kelvin.e2e;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** A user's way to this build: by the README, and then the tutorial. */
@Isolated("replaces the operator")
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class InstallationIT {
  @RegisterExtension static final Scenario MANUAL = new Scenario();

  /** Idle clusters would take the cores from the next part. */
  @AfterEach
  void deleteClusters() {
    MANUAL.kubectl("delete kv --all --wait=false");
  }

  @Nested
  @Order(1)
  class QuickStart extends QuickStartChecks {}

  @Nested
  @Order(2)
  class Tutorial extends TutorialChecks {}
}
