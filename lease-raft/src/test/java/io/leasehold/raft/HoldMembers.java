package io.leasehold.raft;

import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/** Members that serve holds from one {@link ManualStore}, in virtual time. */
final class HoldMembers {

  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  final VirtualTime time = new VirtualTime();
  final ManualStore store = new ManualStore(time);
  private final Random secrets = new Random(1);
  private int operators;

  Holds start(String cluster) {
    return start(cluster, 0);
  }

  Holds start(String cluster, long restoredToken) {
    ClientRuntime runtime =
        new ClientRuntime(
            time, time, Runnable::run, task -> time.schedule(Duration.ZERO, task), store::abort);
    ClientSettings settings =
        new ClientSettings(0.2, REQUEST_TIMEOUT, Duration.ofSeconds(30), REQUEST_TIMEOUT, 1_000);
    return new Holds(cluster, () -> restoredToken, store, runtime, settings, secrets);
  }

  /** Advances time in steps of at most 100 ms, and expires what is due after each. */
  void advance(long millis) {
    for (long left = millis; left > 0; left -= 100) {
      time.advance(Duration.ofMillis(Math.min(left, 100)));
      store.expireDue();
    }
  }

  void revoke(long token, boolean unsafe) {
    store.new OtherNode("operator", ++operators)
        .does(
            new Command.Revoke(ClientFixture.PRINTER, token, "test", unsafe),
            new Command.CloseSession());
  }

  Optional<HeldLease> lease() {
    return store.table().lease(ClientFixture.PRINTER);
  }

  int sessions() {
    return store.table().state().sessions();
  }
}
