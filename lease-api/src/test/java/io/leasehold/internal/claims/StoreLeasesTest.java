package io.leasehold.internal.claims;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.contract.AcquireRules;
import io.leasehold.contract.CloseRules;
import io.leasehold.contract.ContenderFaultRules;
import io.leasehold.contract.FaultRules;
import io.leasehold.contract.HoldRules;
import io.leasehold.contract.LossRules;
import io.leasehold.contract.QueueRules;
import io.leasehold.contract.ReleaseRules;
import io.leasehold.contract.Scene;
import io.leasehold.testing.LocksPerRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Runs the contract's client-side rules on a fake store in virtual time. Omits the rules for
 * inspectors, revocation and reclaim.
 */
final class StoreLeasesTest
    implements AcquireRules,
        ReleaseRules,
        LossRules,
        QueueRules,
        HoldRules,
        FaultRules,
        ContenderFaultRules,
        CloseRules {

  @AutoClose private final FakeCluster cluster = new FakeCluster();
  private final Scene scene = new Scene(cluster);

  @Override
  public Scene scene() {
    return scene;
  }

  @Test
  void settingsWithAValueAreRejected() {
    assertThatThrownBy(() -> cluster.node("n1").lease(scene.settings("a").withValue("host:1")))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining("this store does not keep values");
  }

  @Test
  void locksOfOneOwnerExcludeEachOther() {
    LocksPerRequest.assertExclusive(scene());
  }
}
