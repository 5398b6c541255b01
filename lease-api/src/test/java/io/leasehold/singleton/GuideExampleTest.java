package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The guide's example of testing a singleton task. */
final class GuideExampleTest {

  @Test
  void nextNodeStartsTheTaskWhenTheFirstHasCrashed() {
    // guide begin
    VirtualTime time = new VirtualTime();
    InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
    List<String> started = new ArrayList<>();
    for (String node : List.of("a", "b")) {
      LeaseSettings settings = LeaseSettings.of("poller", node, Duration.ofSeconds(10));
      Singleton.builder(cluster.node(node), settings)
          .timer(time) // retry delays also use virtual time
          .startAsync(
              context -> { // on the test's thread: nothing to wait for
                started.add(node);
                CompletableFuture<Void> ended = new CompletableFuture<>();
                context.onCancel(() -> ended.complete(null));
                return ended;
              });
    }

    cluster.crash("a");
    time.advance(Duration.ofSeconds(10));

    assertThat(started).containsExactly("a", "b");
    // guide end
    cluster.close();
  }

  @Test
  void guideContainsThisExample() throws IOException {
    String source =
        Files.readString(
            Path.of(
                "src", "test", "java", "io", "leasehold", "singleton", "GuideExampleTest.java"));
    String begin = "    // guide " + "begin\n";
    String example =
        source
            .substring(source.indexOf(begin) + begin.length(), source.indexOf("    // guide end\n"))
            .stripTrailing()
            .stripIndent();

    assertThat(Files.readString(Path.of("..", "docs", "guide.md")))
        .contains("```java\n" + example + "\n```\n");
  }
}
