package io.leasehold.memory;

import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.LeaseContract;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The contract on leases in memory, in real time. The rules mostly wait, so they run concurrently.
 */
@Execution(ExecutionMode.CONCURRENT)
final class InMemoryLeasesInRealTimeIT extends LeaseContract {

  @Override
  protected ContractCluster newCluster() {
    return MemoryContractCluster.inRealTime();
  }
}
