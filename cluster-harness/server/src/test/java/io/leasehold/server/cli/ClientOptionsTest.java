package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.store.TlsFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class ClientOptionsTest {
  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "LEASEHOLD_CONNECT", "127.0.0.1:1,127.0.0.1:2",
          "LEASEHOLD_CLUSTER", "shop",
          "LEASEHOLD_DISCOVERY", "false",
          "LEASEHOLD_TLS_KEY", "env.key",
          "LEASEHOLD_TLS_CERTIFICATES", "env.crt",
          "LEASEHOLD_TLS_TRUSTED", "ca.crt",
          "LEASEHOLD_TLS_PASSWORD", "secret");

  private static RemoteLeasesConfig config(Map<String, String> environment, String... args) {
    ClientOptions options = new ClientOptions();
    options.setEnvironment(environment);
    CommandLine commandLine = new CommandLine(options);
    CommandText.register(commandLine);
    commandLine.parseArgs(args);
    return options.config(commandLine.getCommandSpec());
  }

  @Test
  void variablesAreTheDefaults() {
    RemoteLeasesConfig config = config(ENVIRONMENT);

    assertThat(config.seeds()).containsExactly("127.0.0.1:1", "127.0.0.1:2");
    assertThat(config.cluster()).isEqualTo("shop");
    assertThat(config.discovers()).isFalse();
    assertThat(config.tls().orElseThrow().certificates()).hasToString("env.crt");
  }

  @Test
  void optionsOverrideVariablesAndTheKeyOptionAlsoOverridesTheCertificates() {
    RemoteLeasesConfig config =
        config(
            ENVIRONMENT,
            "--connect=a:3",
            "--connect=b:4",
            "--cluster=other",
            "--insecure",
            "--tls-key=own.p12",
            "--tls-password-file=password",
            "--tls-identity=dns:{id}.example,n1=dns:alpha.example");

    assertThat(config.seeds()).containsExactly("a:3", "b:4");
    assertThat(config.cluster()).isEqualTo("other");
    assertThat(config.insecureNetwork()).isTrue();
    TlsFiles tls = config.tls().orElseThrow();
    assertThat(tls.certificates()).hasToString("own.p12");
    assertThat(tls.trusted()).hasToString("ca.crt");
    assertThat(tls.identity().orElseThrow()).hasToString("dns:{id}.example,n1=dns:alpha.example");
  }

  @Test
  void insecureFalseOverridesTheVariable() {
    Map<String, String> insecure = Map.of("LEASEHOLD_INSECURE_NETWORK", "true");

    assertThat(config(insecure, "--connect=a:1").insecureNetwork()).isTrue();
    assertThat(config(insecure, "--connect=a:1", "--insecure=false").insecureNetwork()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"MEMBERS", "DIR", "ID", "ROLE", "MARGIN", "CLIENT_PORT", "TLS_BUNDLE", "X"})
  void otherVariablesAreIgnored(String name) {
    RemoteLeasesConfig config = config(Map.of("LEASEHOLD_" + name, "not valid"), "--connect=a:1");

    assertThat(config.cluster()).isEqualTo("leasehold");
    assertThat(config.tls()).isEmpty();
  }

  @Test
  void errorsNameTheOptionOrVariable() {
    assertThat(usageError(Map.of(), "status", "--connect=nowhere"))
        .contains("--connect", "nowhere")
        .doesNotContain("LEASEHOLD_");
    assertThat(usageError(Map.of("LEASEHOLD_CONNECT", "nowhere"), "status"))
        .contains("LEASEHOLD_CONNECT", "nowhere");
    assertThat(usageError(Map.of(), "status", "--connect=a:1", "--tls-key=k"))
        .contains("--tls-trusted");
    assertThat(usageError(Map.of(), "status")).contains("--connect", "--http", "LEASEHOLD_CONNECT");
    assertThat(usageError(Map.of(), "run", "--lease=x", "true")).contains("--connect");
    assertThat(
            usageError(
                Map.of(), "run", "--connect=a:1", "--lease=x", "--conflict-exit-code=256", "true"))
        .contains("0 to 255");
  }

  @Test
  void mixingHttpAndClientPortOptionsIsAUsageError() {
    assertThat(usageError(Map.of(), "status", "--http=1", "--connect=a:1", "--tls-key=k"))
        .contains("--http cannot be combined with --connect, --tls-key");
    assertThat(usageError(Map.of(), "status", "--connect=a:1", "--token-file=t"))
        .contains("only to --http");
    assertThat(usageError(Map.of(), "status", "--http=1,2")).contains("one address");
  }

  @Test
  void misplacedAddressDoesNotFallBackToTheEnvironment() {
    assertThat(usageError(ENVIRONMENT, "members", "--connect=127.0.0.1:3", "remove", "n1"))
        .contains("--connect must follow 'remove'");
    assertThat(usageError(ENVIRONMENT, "snapshot", "--http=3", "save", "file"))
        .contains("--http must follow 'save'");
  }

  @ParameterizedTest
  @CsvSource({
    "members --http=127.0.0.1:3 remove n1 --http=NODE, --http",
    "members --cluster=other remove n1 --http=NODE, --cluster",
    "snapshot --member=n2 save missing/file --http=NODE, --member",
    "snapshot --cluster=a restore missing --cluster=b --id=n1 --members=n1=127.0.0.1:3 --dir=DIR, --cluster"
  })
  void optionBeforeASubcommandIsNeverIgnored(String command, String option, @TempDir Path dir) {
    try (HttpNodes nodes = new HttpNodes()) {
      String[] words =
          Stream.of(command.split(" ", -1))
              .map(word ->
                  word.replace("=NODE", "=" + nodes.address("n1")).replace("=DIR", "=" + dir))
              .toArray(String[]::new);

      assertThat(usageError(Map.of(), words)).contains(option + " must follow");
    }
  }

  @Test
  void optionBeforeASubcommandMayBeRepeatedAfterIt() {
    try (HttpNodes nodes = new HttpNodes()) {
      String http = "--http=" + nodes.address("n1");

      assertThat(Run.of("members", http, "remove", "n2", http).code()).isZero();
    }
  }

  @Test
  void httpOptionIgnoresConnectVariablesButReadsTheTokenVariable() {
    try (HttpNodes nodes = new HttpNodes()) {
      String http = "--http=" + nodes.address("n1");

      assertThat(Run.in(ENVIRONMENT, "leases", http))
          .isEqualTo(new Run(0, "No lease is held.\n", ""));
      assertThat(Run.in(Map.of("LEASEHOLD_TOKEN_FILE", "missing"), "leases", http).err())
          .contains("the token in missing cannot be read");
    }
  }

  private static String usageError(Map<String, String> environment, String... args) {
    Run run = Run.in(environment, args);
    assertThat(run.code()).as(run.err()).isEqualTo(2);
    return run.err();
  }
}
