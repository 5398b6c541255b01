package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A test that damages or inspects a whole JVM. Implementations need a no-argument constructor. */
interface Scenario {

  void run(Path root) throws Exception;

  /** Asserts that a scenario passes in its own JVM and leaves no thread; returns the output. */
  static List<String> runInChild(Class<? extends Scenario> scenario, Path root, String... flags)
      throws Exception {
    return new ChildJvm(root)
        .options(flags)
        .run(Main.class, scenario.getName(), root.toString())
        .lines()
        .toList();
  }

  /** The child's entry point. */
  final class Main {

    private Main() {}

    public static void main(String[] args) throws Exception {
      Class.forName(args[0])
          .asSubclass(Scenario.class)
          .getDeclaredConstructor()
          .newInstance()
          .run(Path.of(args[1]));
      Nodes.await("no thread keeps the JVM alive")
          .atMost(Duration.ofSeconds(15))
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .filteredOn(thread -> !thread.isDaemon())
                  .containsExactly(Thread.currentThread()));
    }
  }
}
