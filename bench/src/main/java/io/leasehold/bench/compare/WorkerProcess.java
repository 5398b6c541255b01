package io.leasehold.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.process.ClassPaths;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The coordinator's connection to a {@link Worker}. Confined to one thread. */
final class WorkerProcess {

  private static final String HEAP = "-Xmx512m";

  private final String name;
  private final Process process;
  private final PrintWriter requests;
  private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
  private int outstanding;

  /** Starts a worker, whose first response reports that its endpoint is open. */
  WorkerProcess(Candidate candidate, Site site) throws IOException {
    name = site.folder().getFileName() + "-" + site.worker();
    List<String> options = new ArrayList<>(List.of(HEAP));
    candidate.jvmOptions().forEach(option -> options.add(option.replace("{}", name)));
    ProcessBuilder builder =
        ClassPaths.launcher(options, ClassPaths.beforeOwn(candidate.classPath()), Worker.class)
            .redirectError(site.folder().resolve(name + ".err").toFile());
    // CpuTime needs a fixed set of compiler threads, also in the worker's children.
    builder
        .environment()
        .merge("JDK_JAVA_OPTIONS", " -XX:-UseDynamicNumberOfCompilerThreads", String::concat);
    process = builder.start();
    requests = new PrintWriter(process.outputWriter(UTF_8), true);
    Thread reader = new Thread(this::readResponses, name);
    reader.setDaemon(true);
    reader.start();
    send(site);
  }

  private void readResponses() {
    try (BufferedReader in = process.inputReader(UTF_8)) {
      in.lines()
          .filter(line -> line.startsWith(Worker.RESULT) || line.startsWith(Worker.ERROR))
          .forEach(responses::add);
      responses.add(Worker.ERROR + "exited");
    } catch (IOException | UncheckedIOException e) {
      responses.add(Worker.ERROR + e);
    }
  }

  void send(Object request) throws IOException {
    requests.println(Worker.JSON.writeValueAsString(request));
    if (requests.checkError()) {
      throw new IOException(name + ": exited");
    }
    outstanding++;
  }

  /** Returns the response to the latest request, skipping those of an abandoned round. */
  <T> T receive(Class<T> type, Duration timeout) throws IOException, InterruptedException {
    String line;
    do {
      line = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (line == null) {
        throw new IOException(name + ": no response within " + timeout.toSeconds() + " s");
      }
    } while (--outstanding > 0);
    if (line.startsWith(Worker.ERROR)) {
      throw new IOException(name + ": " + line.substring(Worker.ERROR.length()));
    }
    return Worker.JSON.readValue(line.substring(Worker.RESULT.length()), type);
  }

  Stream<ProcessHandle> processes() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants());
  }

  /** Asks the worker to exit, which lets it write a flight recording, and kills it after 15 s. */
  CompletableFuture<?> stop() {
    requests.close();
    return process
        .onExit()
        .completeOnTimeout(process, 15, TimeUnit.SECONDS)
        .thenAccept(Process::destroyForcibly);
  }
}
