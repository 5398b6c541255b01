package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.RaftLeases;
import java.io.File;
import java.io.ObjectStreamClass;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutTimer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Starts and closes a cluster in each of five class loaders, like overlapping redeployments. */
@Execution(ExecutionMode.CONCURRENT)
final class ClassLoadersIT {

  @Test
  void classLoadersOfClosedNodesAreCollected(@TempDir Path root) throws Exception {
    Scenario.runInChild(Container.class, root, "-XX:SoftRefLRUPolicyMSPerMB=0");
  }

  static final class Container implements Scenario {

    @Override
    public void run(Path root) throws Exception {
      startJdkThreads();
      List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        loaders.add(deploy(root.resolve("deployment" + i)));
      }

      // The JDK's method handle caches keep the class loaders that used them last: those of the
      // last deployment to start and the last to close.
      Nodes.await("the class loaders are collected")
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() -> {
            // The serialization cache drops its stale entries only when it is used.
            var _ = ObjectStreamClass.lookup(ArrayList.class);
            System.gc();
            assertThat(loaders)
                .filteredOn(loader -> !loader.refersTo(null))
                .hasSizeLessThanOrEqualTo(2);
            assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.matches("timer\\d|grpc.*|lease.*"));
          });
    }

    /**
     * Starts the JDK's shared threads in advance, because they retain the class loader that first
     * needs them.
     */
    private static void startJdkThreads() throws Exception {
      new CompletableFuture<Boolean>().completeOnTimeout(true, 0, TimeUnit.SECONDS).get();
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      new ProcessBuilder(java, "-version").start().waitFor();
    }

    /** Returns once the cluster serves; it then closes in the background. */
    private static WeakReference<ClassLoader> deploy(Path root) throws Exception {
      List<URL> urls = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
      ClassLoader loader =
          new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
      CompletableFuture<Boolean> serving = new CompletableFuture<>();
      Thread thread =
          new Thread(
              loader
                  .loadClass(Application.class.getName())
                  .asSubclass(Runnable.class)
                  .getConstructor(Path.class, CompletableFuture.class)
                  .newInstance(root, serving));
      thread.setContextClassLoader(loader);
      thread.start();
      serving.get(1, TimeUnit.MINUTES);
      return new WeakReference<>(loader);
    }
  }

  /** Two nodes, because only replication starts Ratis' timers. */
  public record Application(Path root, CompletableFuture<Boolean> serving) implements Runnable {

    @Override
    public void run() {
      List<RaftLeases> nodes = Nodes.cluster(root, "n1", "n2");
      serving.complete(true);
      Nodes.close(nodes);
      // Schedules a Ratis timeout after the close, as a request that outlives its server can.
      TimeoutTimer.getInstance().onTimeout(TimeDuration.ZERO, () -> {}, _ -> {});
    }
  }
}
