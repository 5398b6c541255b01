package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Invalid arguments cause exit code 2 and an error message before any process is started. */
class ChaosCommandTest {

  private final StringWriter err = new StringWriter();
  @TempDir Path temporary;

  @AfterEach
  void noReportDirectoryIsLeft() {
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void unknownFaultIsRejectedWithAListOfValidFaults() {
    assertThat(run("--faults", "kill,earthquake")).isEqualTo(2);
    assertThat(err.toString()).contains("earthquake").contains("restart-all");
  }

  @Test
  void invalidDurationIsRejected() {
    assertThat(run("--duration", "soon")).isEqualTo(2);
    assertThat(run("--duration", "5s")).isEqualTo(2);
    assertThat(err.toString())
        .contains("--duration must be written like", "soon")
        .contains("at least 10 s");
  }

  @Test
  void invalidNumbersAreRejected() {
    assertThat(run("--nodes", "0")).isEqualTo(2);
    assertThat(run("--leases", "0")).isEqualTo(2);
    assertThat(run("--ttl", "10ms")).isEqualTo(2);
    assertThat(run("--ttl", "10")).isEqualTo(2);
    assertThat(err.toString()).contains("--ttl must be written like");
  }

  @Test
  void clientFaultsNeedClients() {
    assertThat(run("--clients", "-1")).isEqualTo(2);
    assertThat(run("--clients", "0", "--faults", "client-kill")).isEqualTo(2);
    assertThat(run("--clients", "0", "--balancer")).isEqualTo(2);
    assertThat(err.toString())
        .contains(
            "clients must be 0 to 9: -1",
            "client faults need a client",
            "--balancer needs a client");
  }

  @Test
  void autoReplaceIsRejectedWithoutTheWipeFaultOrWithTwoNodes() {
    assertThat(run("--auto-replace", "--faults", "kill")).isEqualTo(2);
    assertThat(run("--auto-replace", "--nodes", "2")).isEqualTo(2);
    assertThat(err.toString()).contains("--auto-replace needs the wipe fault and at least 3 nodes");
  }

  @Test
  void unknownNetworkOrScheduleIsRejectedWithTheValidOnes() {
    assertThat(run("--network", "moon")).isEqualTo(2);
    assertThat(run("--schedule", "never")).isEqualTo(2);
    assertThat(run("--network", "pods", "--balancer")).isEqualTo(2);
    assertThat(err.toString())
        .contains("moon; expected one of local, pods, regions")
        .contains("never; expected one of bursts, serial, mixed")
        .contains("--balancer runs on loopback, but --network is pods");
  }

  @Test
  void straysAndClonesNeedPodsAndThreeNodes() {
    assertThat(run("--faults", "stray")).isEqualTo(2);
    assertThat(run("--faults", "clone", "--network", "pods", "--nodes", "2")).isEqualTo(2);
    assertThat(err.toString().lines())
        .filteredOn(line -> line.contains("need --network pods and at least 3 nodes"))
        .hasSize(2);
  }

  @Test
  void helpNamesEveryFault() {
    String help = new CommandLine(new ChaosCommand()).setUsageHelpWidth(500).getUsageMessage();

    for (FaultKind kind : FaultKind.values()) {
      assertThat(help).containsPattern("\\b" + kind.word() + "\\b");
    }
  }

  private int run(String... arguments) {
    CommandLine command = new CommandLine(new ChaosCommand(temporary));
    command.setErr(new PrintWriter(err, true));
    return command.execute(arguments);
  }
}
