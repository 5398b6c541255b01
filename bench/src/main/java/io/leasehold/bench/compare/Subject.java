package io.leasehold.bench.compare;

import java.io.IOException;

/** A running store that can be measured. */
interface Subject {

  String name();

  boolean supports(Scenario scenario);

  /**
   * Runs one round.
   *
   * @throws IOException if a process has exited or does not respond
   */
  Sample measure(Scenario scenario) throws IOException, InterruptedException;
}
