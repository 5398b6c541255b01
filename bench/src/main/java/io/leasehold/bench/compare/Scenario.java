package io.leasehold.bench.compare;

import java.util.Locale;

/** One row of the comparison. Scenarios run in this order. */
public enum Scenario {
  LEADER_64(Workload.LEADER, 64, Setting.LOOPBACK),
  LEADER_256(Workload.LEADER, 256, Setting.LOOPBACK),
  LEADER_1(Workload.LEADER, 1, Setting.LOOPBACK),
  NEW_NAMES_64(Workload.NEW_NAMES, 64, Setting.LOOPBACK),
  SPREAD_64(Workload.SPREAD, 64, Setting.LOOPBACK),
  SPREAD_256(Workload.SPREAD, 256, Setting.LOOPBACK),
  HANDOVER(Workload.HANDOVER, Site.NODES, Setting.LOOPBACK),
  REMOTE_64(Workload.REMOTE, 64, Setting.LOOPBACK),
  REMOTE_1(Workload.REMOTE, 1, Setting.LOOPBACK),
  DC_64(Workload.LEADER, 64, Setting.DATA_CENTRE),
  DC_1(Workload.LEADER, 1, Setting.DATA_CENTRE),
  DC_HANDOVER(Workload.HANDOVER, Site.NODES, Setting.DATA_CENTRE),
  TLS_64(Workload.LEADER, 64, Setting.TLS),
  FIRST_MINUTE(Workload.LEADER, 1, Setting.COLD);

  enum Workload {
    LEADER(Worker.Names.OWN),
    NEW_NAMES(Worker.Names.NEW_EACH_CYCLE),
    SPREAD(Worker.Names.OWN),
    REMOTE(Worker.Names.OWN),
    HANDOVER(Worker.Names.CONTENDED);

    final Worker.Names names;

    Workload(Worker.Names names) {
      this.names = names;
    }
  }

  enum Setting {
    LOOPBACK,
    DATA_CENTRE,
    TLS,
    COLD
  }

  final Workload workload;
  final int callers;
  final Setting setting;

  Scenario(Workload workload, int callers, Setting setting) {
    this.workload = workload;
    this.callers = callers;
    this.setting = setting;
  }

  /** Whether the callers must run outside the members' processes. */
  public boolean isRemote() {
    return workload == Workload.REMOTE;
  }

  /** The connection that a caller uses; see {@link Endpoint#contender}. */
  int connection(int caller, int leader, int remoteConnections) {
    return switch (workload) {
      case LEADER, NEW_NAMES -> leader;
      case SPREAD, HANDOVER -> caller % Site.NODES;
      case REMOTE -> callers == 1 ? leader : caller % remoteConnections;
    };
  }

  String title() {
    String load =
        switch (workload) {
          case LEADER -> (callers == 1 ? "1 caller" : callers + " callers") + " on the leader";
          case NEW_NAMES -> callers + " callers, ever-new names";
          case SPREAD -> callers + " callers on three nodes";
          case REMOTE -> callers == 1 ? "1 remote caller" : callers + " remote callers";
          case HANDOVER -> "Hand-overs between nodes";
        };
    return switch (setting) {
      case LOOPBACK -> load;
      case DATA_CENTRE -> load + ", data centre";
      case TLS -> load + ", TLS";
      case COLD -> load + ", new cluster";
    };
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
