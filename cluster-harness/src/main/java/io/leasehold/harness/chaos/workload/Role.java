package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseProvider;

/** The parts of a workload process that differ between a member and a remote client. */
sealed interface Role permits MemberRole, ClientRole {

  LeaseProvider leases();

  /** The response to {@code status}, without the singleton's state. */
  String status();

  /** Runs a command that is specific to this role; false if it is unknown. */
  boolean execute(String command);
}
