package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.compare.Certificates;
import io.leasehold.bench.process.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A JVM of clients, which {@link FleetRun} controls. */
final class ClientsMain {

  /**
   * A hosts file in the log directory. Replaces DNS if the seeds use {@link Certificates#ALIAS}.
   */
  static final String HOSTS_FILE = "hosts";

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(50);

  private final FleetMonitor monitor = new FleetMonitor(System::nanoTime);
  private final List<FleetStore.Client> created = new CopyOnWriteArrayList<>();
  private final IntFunction<FleetStore.Client> factory;

  private ClientsMain(IntFunction<FleetStore.Client> factory) {
    this.factory = factory;
  }

  /** Arguments: store, name, log directory, seeds and, for TLS, the certificates' directory. */
  public static void main(String[] args) throws IOException {
    Commands.haltWithParent();
    if (args[3].startsWith(Certificates.ALIAS)) {
      System.setProperty("jdk.net.hosts.file", Path.of(args[2], HOSTS_FILE).toString());
      Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
    BenchLog.toFile(Path.of(args[2], args[1] + ".log"));
    FleetStore store = FleetStore.named(args[0]).orElseThrow();
    Certificates tls = args.length > 4 ? new Certificates(Path.of(args[4])) : null;
    ClientsMain clients = new ClientsMain(i -> store.connect(args[1] + "-" + i, args[3], tls));
    startThread("sampler", clients::sample);
    Commands.serve(clients::run);
    System.exit(0);
  }

  private Object run(String[] words) {
    return switch (words[0]) {
      case "connect" -> {
        startThread(
            "connector", () -> connect(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
        yield true;
      }
      case "fault" -> {
        monitor.fault(Long.parseLong(words[1]));
        yield true;
      }
      case "create" -> {
        startThread(
            "creator",
            () ->
                IntStream.range(0, Integer.parseInt(words[1]))
                    .mapToObj(factory)
                    .forEach(created::add));
        yield true;
      }
      case "created" -> created.size();
      case "hold" -> {
        startThread("connector", () -> created.forEach(monitor::add));
        yield true;
      }
      case "served" -> monitor.served();
      case "report" -> monitor.takeReport().encode();
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  private void connect(int count, int atOnce) {
    for (int i = 0; i < count; i++) {
      while (i - monitor.served() >= atOnce) {
        LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
      }
      monitor.add(factory.apply(i));
    }
  }

  private void sample() {
    while (true) {
      monitor.sample();
      LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
    }
  }

  private static void startThread(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((_, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    thread.start();
  }
}
