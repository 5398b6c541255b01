package io.leasehold.bench.compare;

import java.util.Locale;

/** One row of the comparison. Scenarios run in this order. */
public enum Scenario {
  LEADER_64(Workload.LEADER, 64),
  LEADER_1(Workload.LEADER, 1),
  SPREAD_64(Workload.SPREAD, 64),
  REMOTE_64(Workload.REMOTE, 64),
  REMOTE_1(Workload.REMOTE, 1),
  FIRST_MINUTE(Workload.LEADER, 1);

  private enum Workload {
    LEADER,
    SPREAD,
    REMOTE
  }

  private final Workload workload;
  final int callers;

  Scenario(Workload workload, int callers) {
    this.workload = workload;
    this.callers = callers;
  }

  /** Whether the callers must run outside the members' processes. */
  public boolean isRemote() {
    return workload == Workload.REMOTE;
  }

  /** The connection that a caller uses; see {@link Endpoint#contender}. */
  int connection(int caller, int leader, int remoteConnections) {
    return switch (workload) {
      case LEADER -> leader;
      case SPREAD -> caller % Site.NODES;
      case REMOTE -> callers == 1 ? leader : caller % remoteConnections;
    };
  }

  String title() {
    String load =
        switch (workload) {
          case LEADER -> (callers == 1 ? "1 caller" : callers + " callers") + " on the leader";
          case SPREAD -> callers + " callers on three nodes";
          case REMOTE -> callers == 1 ? "1 remote caller" : callers + " remote callers";
        };
    return this == FIRST_MINUTE ? load + ", new cluster" : load;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
