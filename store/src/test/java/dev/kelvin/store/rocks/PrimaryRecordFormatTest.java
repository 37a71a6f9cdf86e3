package dev.kelvin.store.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.auth.AuthState;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Position;
import org.junit.jupiter.api.Test;

class PrimaryRecordFormatTest {
  private static final int STORE_FORMAT_OF_0_5 = 32;

  private static Meta meta(JournalState.Builder journal) {
    return new Meta(Position.START, 1, -1, ClusterState.EMPTY, true, true, journal.build());
  }

  private static ApiError admission(JournalState.Builder journal) {
    return CommandCodec.admission(
        Feature.STANDBY.commandVersion(), AuthState.NONE, journal.build());
  }

  @Test
  void aRecordKeepsEarlierReleasesFromTheStoreAndTheCluster() {
    var journal = JournalState.newBuilder().setClusterFormat(Feature.NEWEST_CLUSTER_FORMAT);
    assertTrue(meta(journal).format() <= STORE_FORMAT_OF_0_5);
    assertNull(admission(journal));

    journal.getStandbyBuilder().getRecordBuilder().setNumber(1);
    assertTrue(meta(journal).format() > STORE_FORMAT_OF_0_5);
    assertEquals(meta(journal), Meta.decode(meta(journal).encode()));
    assertEquals(ApiError.FORMAT_TOO_NEW, admission(journal));
  }
}
