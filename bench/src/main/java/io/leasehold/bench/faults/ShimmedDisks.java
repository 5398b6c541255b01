package io.leasehold.bench.faults;

import io.leasehold.harness.chaos.FaultNotPossibleException;
import io.leasehold.harness.chaos.Shims;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Preloads the shim, with a control directory per node. */
record ShimmedDisks(Shims shims, Path directory) implements Hosts {

  @Override
  public List<String> prefix(String node) {
    return shims.prefix(control(node), 1);
  }

  void slow(String node, Duration sync) throws IOException, FaultNotPossibleException {
    shims.setFsyncFault(control(node), "delay " + sync.toMillis());
  }

  private Path control(String node) {
    return directory.resolve(node + "-control");
  }
}
