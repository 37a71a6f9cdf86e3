package dev.kelvin.membership;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.datadir.Identity;
import dev.kelvin.peer.PeerIdentity;
import dev.kelvin.store.model.ClusterState;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerAdmissionTest {
  @Test
  void onlyAMemberCanTellAnotherOneThatItWasRemoved() {
    var self = Identity.founder(11, 7, 1);
    var cluster = new ClusterState(7, List.of(), Set.of(2L), List.of());
    var admission = new PeerAdmission(() -> self, () -> cluster);
    var refusal = admission.refuse(new PeerIdentity(7, 2, 22), 1).orElseThrow();
    assertTrue(PeerAdmission.saysRemoved(refusal, 2));
    assertFalse(PeerAdmission.saysRemoved(refusal, 3));

    var proxy = Status.PERMISSION_DENIED.withDescription("RBAC: access denied");
    assertFalse(PeerAdmission.saysRemoved(proxy, 2));
    assertFalse(PeerAdmission.saysRemoved(Status.PERMISSION_DENIED, 2));
  }
}
