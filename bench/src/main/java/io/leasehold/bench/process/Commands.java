package io.leasehold.bench.process;

import io.leasehold.harness.process.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/** The child's side of {@link ChildProcess}: one response per line of standard input. */
public final class Commands {

  /** A constant, so that a child needs no class of the harness for it. */
  public static final String RESPONSE = ChildProcess.RESPONSE;

  private Commands() {}

  /** Halts this JVM within seconds of its parent's exit, even if it is not reading commands. */
  public static void haltWithParent() {
    var _ =
        ProcessHandle.current()
            .parent()
            .orElseThrow()
            .onExit()
            .thenRun(() -> Runtime.getRuntime().halt(1));
  }

  /** Passes the words of each command to the handler, until standard input closes. */
  public static void serve(Function<String[], Object> handler) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      System.out.println(RESPONSE + handler.apply(line.split(" ")));
    }
  }
}
