package io.leasehold.server.cli;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeFlagsIT {

  private static final Path TLS =
      Path.of(System.getProperty("basedir", "."), "../raft-store/src/test/resources/tls");

  @TempDir Path folder;

  @Test
  void bindAndTlsFlagsTakeEffect() throws Exception {
    List<Integer> ports = FreePorts.find(3);
    int bindPort = ports.get(1);
    int httpPort = ports.get(2);
    Path output = folder.resolve("output");
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost shop_app_1\n");
    Program program =
        leasehold(
            "node",
            "--end-with-stdin",
            "--id=n1",
            "--dir=" + folder.resolve("n1"),
            "--http=shop_app_1:" + httpPort,
            "--members=n1 = 127.0.0.2:" + ports.get(0) + ",",
            "--bind-host=127.0.0.1",
            "--bind-port=" + bindPort,
            "--tls-key=" + TLS.resolve("ec-pkcs8-aes.key"),
            "--tls-certificate=" + TLS.resolve("mapped-n1.crt"),
            "--tls-identity=dns:{id}.shop.example",
            "--tls-password-file=" + Files.writeString(folder.resolve("key"), "changeit\n"),
            "--tls-trusted=" + TLS.resolve("trust.p12"),
            "--tls-trusted-password-file=" + Files.writeString(folder.resolve("trust"), "trustme"));
    program.options(NodePlan.SMALL_JVM, "-Djdk.net.hosts.file=" + hosts).logTo(output);

    try (ChildProcess node = program.start("n1", Duration.ofMinutes(1))) {
      await("the node starts or exits")
          .atMost(Duration.ofMinutes(1))
          .until(() -> !node.isAlive() || Files.readString(output).contains("members n1"));

      assertThat(Files.readString(output)).contains("n1 ready: http://127.0.0.1:" + httpPort);
      assertThatCode(() -> new Socket("127.0.0.1", bindPort).close()).doesNotThrowAnyException();
      assertThat(Files.readString(folder.resolve("n1/node.log")))
          .doesNotContain("changeit", "trustme");
    }
  }
}
