package io.leasehold.server.run;

import io.leasehold.harness.process.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test class its own member, and each test its own lease and directory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // test classes can run concurrently
abstract class RunTestBase {

  RunMember member;
  Runs runs;
  Path directory;

  @BeforeAll
  final void startMember(@TempDir Path data) {
    member = new RunMember(data, FreePorts.find(1).getFirst());
  }

  @AfterAll
  final void stopMember() {
    member.close();
  }

  @BeforeEach
  final void prepare(@TempDir Path temporary) {
    directory = temporary;
    runs = new Runs(member.port(), directory);
  }

  @AfterEach
  final void killProcesses() {
    runs.close();
  }
}
