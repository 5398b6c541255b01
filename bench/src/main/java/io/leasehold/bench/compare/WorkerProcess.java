package io.leasehold.bench.compare;

import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The coordinator's connection to a {@link Worker}. Confined to one thread. */
final class WorkerProcess {

  private static final String HEAP = "-Xmx512m";

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);

  private final ChildProcess process;
  private int outstanding;

  /** Starts a worker, whose first response reports that its endpoint is open. */
  WorkerProcess(Candidate candidate, Site site) throws IOException {
    String name = site.folder().getFileName() + "-" + site.worker();
    // CpuTime needs a fixed set of compiler threads, also in the worker's children.
    String inherited =
        System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "")
            + " -XX:-UseDynamicNumberOfCompilerThreads";
    process =
        Program.java(Worker.class)
            .classPath(ClassPaths.beforeOwn(candidate.classPath()))
            .options(
                HEAP, candidate.jvmOptions().stream().map(it -> it.replace("{}", name)).toList())
            .variables(Map.of("JDK_JAVA_OPTIONS", inherited))
            .errorsTo(site.folder().resolve(name + ".err"))
            .start(name, EXIT_TIMEOUT);
    send(site);
  }

  void send(Object request) throws IOException {
    if (!process.send(Worker.JSON.writeValueAsString(request))) {
      throw new IOException(process.name() + ": exited");
    }
    outstanding++;
  }

  /** Returns the response to the latest request, skipping those of an abandoned round. */
  <T> T receive(Class<T> type, Duration timeout) throws IOException {
    String line;
    try {
      do {
        line = process.receive(Commands.RESPONSE, timeout);
      } while (--outstanding > 0);
    } catch (IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (line.startsWith(Worker.ERROR)) {
      throw new IOException(process.name() + ": " + line.substring(Worker.ERROR.length()));
    }
    return Worker.JSON.readValue(line, type);
  }

  Stream<ProcessHandle> processes() {
    return process.tree().stream();
  }

  /** Asks the worker to exit, which lets it write a flight recording, and kills it after 15 s. */
  CompletableFuture<?> stop() {
    process.closeInput();
    return process
        .onExit()
        .completeOnTimeout(0, EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .thenRun(process::kill);
  }
}
