package io.leasehold.bench.faults;

import io.leasehold.harness.chaos.FaultNotPossibleException;
import io.leasehold.harness.chaos.Shims;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Preloads the shim, with a control directory per node. */
record ShimmedDisks(Shims shims, Path directory) implements Hosts {

  @Override
  public List<String> prefix(String node) {
    List<String> words = new ArrayList<>(List.of("env"));
    shims.environment(control(node), 1).forEach((name, value) -> words.add(name + "=" + value));
    return words;
  }

  void slow(String node, Duration sync) throws IOException, FaultNotPossibleException {
    shims.setFsyncFault(Files.createDirectories(control(node)), "delay " + sync.toMillis());
  }

  private Path control(String node) {
    return directory.resolve(node + "-control");
  }
}
