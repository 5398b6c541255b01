package io.leasehold.bench.clients;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;

/** A {@link MemberMain} process across its restarts. */
record MemberProcess(String id, int clientPort, Program program, Processes processes) {

  void launch() {
    processes.start(id, program);
  }

  ChildProcess process() {
    return processes.get(id);
  }

  long pid() {
    return process().pid();
  }

  boolean leads() {
    return Boolean.parseBoolean(process().ask("leads"));
  }

  /** Sends a command whose response is a number. */
  long ask(String command) {
    return Long.parseLong(process().ask(command));
  }
}
