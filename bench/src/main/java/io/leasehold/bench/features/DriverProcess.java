package io.leasehold.bench.features;

import io.leasehold.bench.compare.Candidate;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/** Controls a {@link Driver}. Not thread-safe. */
final class DriverProcess implements AutoCloseable {

  private final ChildProcess process;

  DriverProcess(Candidate candidate, Site site, int httpPort) {
    Program driver =
        Program.java(Driver.class, new ObjectMapper().writeValueAsString(site), httpPort)
            .options(candidate.jvmOptions())
            .classPath(ClassPaths.beforeOwn(candidate.classPath()));
    if (candidate.store() instanceof Peer) {
      // For the servers that the driver starts.
      driver.variables(Map.of("JDK_JAVA_OPTIONS", String.join(" ", candidate.jvmOptions())));
    }
    process = driver.start(candidate.name(), Trial.LIMIT.multipliedBy(3));
  }

  String ask(Object... words) {
    String response =
        process.ask(Stream.of(words).map(Object::toString).collect(Collectors.joining(" ")));
    if (response.startsWith(Driver.FAILED)) {
      throw new IllegalStateException(response.substring(Driver.FAILED.length()));
    }
    return response;
  }

  Trial prepare(Feature feature, Via via, int size, String name, Scope scope) {
    scope.first(() -> ask("close"));
    ask("prepare", feature.name(), via.name(), size, name);
    return new Trial(() -> ask("begin"), () -> ask("end"));
  }

  /** Returns the driver and its children, if it is running. */
  Stream<ProcessHandle> processes() {
    return process.tree().stream();
  }

  @Override
  public void close() {
    process.kill();
  }
}
