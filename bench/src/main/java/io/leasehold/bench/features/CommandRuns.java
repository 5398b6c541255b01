package io.leasehold.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;

/** Prepares the trials of the command line. The commands run in the folder. */
record CommandRuns(Path folder, Scope scope) {

  /** Starts one command for a feature of the whole store, and otherwise {@code size} at once. */
  Trial prepare(Feature feature, int size, IntFunction<List<String>> command) {
    int count = feature.isOneCommand() ? 1 : size;
    Scope.Task task =
        feature == Feature.WATCHES ? i -> firstLine(command.apply(i)) : i -> run(command.apply(i));
    return Trial.of(() -> Trial.await(scope.fork(count, count, task)));
  }

  private void run(List<String> command) throws IOException, InterruptedException {
    Process process = start(new ProcessBuilder(command).redirectOutput(Redirect.DISCARD));
    String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
    Trial.require(process.waitFor() == 0, command + " failed: " + errors.strip());
  }

  private void firstLine(List<String> command) throws IOException, InterruptedException {
    Process process = start(new ProcessBuilder(command).redirectError(Redirect.INHERIT));
    Trial.require(process.inputReader(UTF_8).readLine() != null, command + " printed nothing");
    process.destroyForcibly().waitFor();
  }

  private Process start(ProcessBuilder builder) throws IOException {
    // The user's cluster must not be reached.
    builder.environment().keySet().removeIf(name -> name.matches("(LEASEHOLD|ETCDCTL)_.*"));
    Process process = builder.directory(folder.toFile()).start();
    scope.add(process::destroyForcibly);
    return process;
  }
}
