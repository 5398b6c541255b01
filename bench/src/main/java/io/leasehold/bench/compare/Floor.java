package io.leasehold.bench.compare;

import io.leasehold.bench.load.Contender;
import io.leasehold.bench.load.FloorStore;
import java.util.List;
import java.util.Optional;

/**
 * A minimal replicated log, as a baseline for the other stores. It has no TLS and serves callers
 * only in the leader's process.
 */
final class Floor implements Store {

  @Override
  public String name() {
    return "floor";
  }

  @Override
  public boolean supports(Scenario scenario) {
    return scenario.workload == Scenario.Workload.LEADER
        && scenario.setting != Scenario.Setting.TLS
        && scenario.setting != Scenario.Setting.COLD;
  }

  @Override
  public Endpoint open(Site site) {
    var target = FloorStore.ofThreeProcesses(List.of(WorkerProcess.HEAP)).start(site.folder());
    return new Endpoint() {
      @Override
      public Contender contender(int connection, String lease, String owner) {
        return target.contender(lease, owner);
      }

      @Override
      public Optional<Integer> leader() {
        return Optional.of(0);
      }
    };
  }
}
