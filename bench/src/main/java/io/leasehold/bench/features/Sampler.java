package io.leasehold.bench.features;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.leasehold.bench.compare.CpuTime;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.process.Memory;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Runs trials, and measures them from outside the processes. Not thread-safe. */
final class Sampler {

  /** Lets the heap be read over loopback. */
  static final String JVM_OPTION = "-Djava.rmi.server.hostname=" + Site.HOST;

  private static final Duration QUIET_WINDOW = Duration.ofMillis(50);
  private static final double QUIET_MILLIS = 10;
  private static final int QUIET_WINDOWS_MAX = 20;
  private static final Duration RESIDENT_INTERVAL = Duration.ofMillis(2);

  private final Map<ProcessHandle, MemoryMXBean> heaps = new HashMap<>();

  /** The elapsed time and the CPU time of all processes. */
  record Times(double millis, double cpuMillis) {}

  Times time(Deployment deployment, Trial trial) throws Exception {
    for (int i = 0; i < QUIET_WINDOWS_MAX; i++) {
      if (timeNow(deployment, Trial.of(() -> Patience.rest(QUIET_WINDOW))).cpuMillis
          <= QUIET_MILLIS) {
        break;
      }
    }
    return timeNow(deployment, trial);
  }

  private static Times timeNow(Deployment deployment, Trial trial) throws Exception {
    long cpu = cpuMillis(deployment);
    long start = System.nanoTime();
    trial.begin().run();
    trial.end().run();
    return new Times((System.nanoTime() - start) / 1e6, cpuMillis(deployment) - cpu);
  }

  private static long cpuMillis(Deployment deployment) throws IOException {
    return Math.round(CpuTime.ofEndedChildren() * 1_000)
        + deployment.processes().stream()
            .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toMillis())
            .sum();
  }

  /** Returns the MB of all live heaps, and the resident MB of servers that are no JVMs. */
  double liveMemory(Deployment deployment, Trial trial) throws Exception {
    trial.begin().run();
    double megabytes = 0;
    for (ProcessHandle process : deployment.processes()) {
      if (process.info().command().orElseThrow().endsWith("/java")) {
        MemoryMXBean heap = heap(process);
        heap.gc();
        megabytes += heap.getHeapMemoryUsage().getUsed() / 1e6;
      } else {
        megabytes += Memory.megabytes(process.pid(), "VmRSS:").orElseThrow();
      }
    }
    trial.end().run();
    return megabytes;
  }

  @SuppressWarnings("BanJNDI") // The address comes from a child of this process.
  private MemoryMXBean heap(ProcessHandle process) throws IOException, AttachNotSupportedException {
    MemoryMXBean heap = heaps.get(process);
    if (heap == null) {
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(process.pid()));
      JMXServiceURL address = new JMXServiceURL(jvm.startLocalManagementAgent());
      jvm.detach();
      heap =
          ManagementFactory.newPlatformMXBeanProxy(
              JMXConnectorFactory.connect(
                      address, Map.of("jmx.remote.x.client.connection.check.period", 0L))
                  .getMBeanServerConnection(),
              ManagementFactory.MEMORY_MXBEAN_NAME,
              MemoryMXBean.class);
      heaps.put(process, heap);
    }
    return heap;
  }

  /** Returns the sum of the peak resident MB of the processes that the trial starts. */
  double newProcessMemory(Trial trial, Scope scope) {
    Set<ProcessHandle> old = ProcessHandle.current().descendants().collect(Collectors.toSet());
    Map<ProcessHandle, Double> peaks = new HashMap<>();
    CompletableFuture<Void> run =
        scope.fork(
            1,
            1,
            _ -> {
              trial.begin().run();
              trial.end().run();
            });
    while (!run.isDone()) {
      ProcessHandle.current()
          .descendants()
          .filter(process -> !old.contains(process))
          .forEach(process ->
              Memory.megabytes(process.pid(), "VmHWM:").ifPresent(it -> peaks.put(process, it)));
      Patience.rest(RESIDENT_INTERVAL);
    }
    run.join();
    return peaks.values().stream().reduce(Double::sum).orElse(Double.NaN);
  }
}
