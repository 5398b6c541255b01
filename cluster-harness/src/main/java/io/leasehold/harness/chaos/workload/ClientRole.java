package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.RemoteLeases;
import java.time.Duration;

/** A remote client, whose status is the member that it was last connected to. */
final class ClientRole implements Role {

  private static final Duration HEALTH_PAUSE = Duration.ofMillis(500);

  private final RemoteLeases leases;
  private volatile String member = "-";

  ClientRole(RemoteLeases leases, WorkTimer timer) {
    this.leases = leases;
    timer.repeat(HEALTH_PAUSE, this::updateMember);
  }

  private void updateMember() {
    var _ = leases.health().thenAccept(health -> member = health.member().orElse("-"));
  }

  @Override
  public LeaseProvider leases() {
    return leases;
  }

  @Override
  public String status() {
    return member;
  }

  @Override
  public boolean execute(String command) {
    return false;
  }
}
