package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sources of a node's settings, as {@code node --check} reports them. */
final class NodeCheckTest {

  private static final String CLEAN =
      "# n1\nleasehold.id=n1\nleasehold.members=n1=127.0.0.1:7101,\\\n  n2=127.0.0.1:7102,n3=127.0.0.1:7103\n";
  private static final Path TLS = Path.of("../../raft-store/src/test/resources/tls");

  @TempDir private Path directory;

  @Test
  void flagsOverrideVariablesWhichOverrideTheFile() throws IOException {
    save(CLEAN + "leasehold.margin=0.3\nleasehold.bootstrap=true\nleasehold.calls-max=1");

    Run run =
        check(
            Map.of("LEASEHOLD_BOOTSTRAP", "false", "LEASEHOLD_CALLS_MAX", "2"),
            "--from-environment",
            "--calls-max=3",
            "--election-timeout=40s");

    assertThat(run.err()).isEmpty();
    assertThat(run.out().replaceAll(" +", " "))
        .contains(
            "margin=0.3 (" + file() + ", line 5)",
            "bootstrap=false (the environment)",
            "calls-max=3 (the command line)",
            "election-timeout-max=1m (the default)",
            "valid for the member n1");
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a=“a/”", "a=a/, b= „b/“, c=c/", "a=‘a/’", "a=«a/»", "a=a/”,b=b/"})
  void typographicQuotesAroundAPrefixAreRejected(String rules) throws IOException {
    save(CLEAN + "leasehold.client-port=7201\nleasehold.client-prefixes=" + rules);

    Run run = check(Map.of());

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("use no quotes", "client-prefixes", "line 6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a=l’équipe/", "a=%E2%80%9Ca/"})
  void apostropheOrEncodedQuoteInAPrefixCausesNoWarning(String rules) throws IOException {
    save(CLEAN + "leasehold.client-port=7201\nleasehold.client-prefixes=" + rules);

    assertThat(check(Map.of()).err()).isEmpty();
  }

  @Test
  void twoMembersCauseAWarningButStillStart() throws IOException {
    save(CLEAN.replace(",n3=127.0.0.1:7103", ""));

    Run run = check(Map.of());

    assertThat(run.code()).isZero();
    assertThat(run.err()).contains("tolerates no failure");
  }

  @Test
  void emptyDirCausesAWarningButStillStarts() throws IOException {
    save(CLEAN);

    Run empty = Run.of("node", "--check", "--config=" + file(), "--dir", "");

    assertThat(empty.code()).isZero();
    assertThat(empty.err())
        .contains("warning: --dir is empty", Path.of("").toAbsolutePath().toString());
    assertThat(Run.of("node", "--check", "--config=" + file(), "--dir", ".").err()).isEmpty();
  }

  @Test
  void directoryWithAVariableFailsUntilItExists() throws IOException {
    save(CLEAN);
    Path dir = directory.resolve("$POD");
    String[] arguments = {"node", "--check", "--config=" + file(), "--dir=" + dir};

    Run missing = Run.of(arguments);
    assertThat(missing.code()).isEqualTo(2);
    assertThat(missing.err()).contains("unexpanded variable $POD", "create it first");

    Files.createDirectory(dir);
    Run existing = Run.of(arguments);
    assertThat(existing.code()).isZero();
    assertThat(existing.err()).contains("warning: The data directory contains");
  }

  @Test
  void bareNodeNamesEverythingThatIsMissing() {
    Run run = Run.of("node");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("--id", "--members", "--dir", "--http");
  }

  @Test
  void helpShowsWhereBackupAndRestoreAre() {
    assertThat(Run.of("--help").out())
        .containsPattern("snapshot +Save, verify or restore a backup");
  }

  @Test
  void unreadVariableFailsUnlessStrictIsOff() throws IOException {
    save(CLEAN);
    Map<String, String> variables = Map.of("LEASEHOLD_CLIENT_PREFIXES", "a=a/");

    assertThat(check(variables).code()).isEqualTo(2);
    assertThat(check(variables, "--strict=").code()).isEqualTo(2);
    Run lenient = check(variables, "--strict=false");
    assertThat(lenient.code()).isZero();
    assertThat(lenient.err()).contains("LEASEHOLD_CLIENT_PREFIXES", "--from-environment");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEY", "TRUSTED", "CLIENT_KEY", "CERT"})
  void unreadTlsVariableFailsANodeWithoutTlsEvenIfStrictIsOff(String suffix) throws IOException {
    save(CLEAN);
    String variable = "LEASEHOLD_TLS_" + suffix;

    for (String flag : List.of("--strict=true", "--strict=false", "--insecure-network")) {
      Run run = check(Map.of(variable, "hunter2"), flag);
      assertThat(run.code()).isEqualTo(2);
      assertThat(run.err())
          .contains("without TLS", variable, "--from-environment", "unset")
          .doesNotContain("hunter2");
    }
    assertThat(check(Map.of(variable, "")).code()).isZero();
  }

  @Test
  void nodeWithItsOwnTlsIgnoresAnAdministratorsVariables() throws IOException {
    save(CLEAN + "leasehold.cluster=test\nleasehold.tls.password=changeit");

    Run run =
        check(
            Map.of("LEASEHOLD_TLS_KEY", "admin.key", "LEASEHOLD_TLS_TRUSTED", "ca.crt"),
            "--id=n2",
            "--tls-key=" + TLS.resolve("ec.p12"),
            "--tls-trusted=" + TLS.resolve("ca.crt"));

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out()).contains("ec.p12").doesNotContain("admin.key");
  }

  @Test
  void variablesOfOtherCommandsAndOfKubernetesDoNotFail() throws IOException {
    save(CLEAN);
    Map<String, String> injected =
        Map.of(
            "LEASEHOLD_PORT", "tcp://10.0.0.1:1",
            "LEASEHOLD_CLIENT_PORT", "tcp://10.0.0.1:1",
            "LEASEHOLD_SERVICE_HOST", "10.0.0.1",
            "LEASEHOLD_TLS_SERVICE_PORT", "1",
            "LEASEHOLD_PORT_1_TCP_PROTO", "tcp",
            "LEASEHOLD_FENCING_TOKEN", "7",
            "LEASEHOLD_LOCKS_SLOT", "0",
            "LEASEHOLD_TOKEN_FILE", "token",
            "_LEASEHOLD_RUN_5f3a9c", "1");

    assertThat(check(injected)).returns(0, Run::code).returns("", Run::err);
    assertThat(check(injected, "--from-environment")).returns(0, Run::code).returns("", Run::err);
    assertThat(check(Map.of("LEASEHOLD_CONNECT", "a:1")).code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"leashold.client-prefixes=a=a/", "leasehold.client-prefix=a=a/"})
  void misspelledKeyFailsUnlessStrictIsOff(String line) throws IOException {
    save(CLEAN + line);

    assertThat(check(Map.of()).code()).isEqualTo(2);
    Run lenient = check(Map.of(), "--strict=false");
    assertThat(lenient.code()).isZero();
    assertThat(lenient.err()).containsOnlyOnce("warning:").contains("5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkAndLineEndsDoNotMatter(Charset charset) throws IOException {
    save(CLEAN);
    Run clean = check(Map.of());
    Files.write(file(), ("\uFEFF" + CLEAN.replace("\n", " \t\r\n")).getBytes(charset));

    assertThat(clean.code()).isZero();
    assertThat(check(Map.of())).isEqualTo(clean);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "leasehold.id=n2 | another value",
        "LEASEHOLD_ID=n2 | two spellings",
        "bootstrap=false | lacks the prefix",
        "leasehold: | not the properties format",
        "leasehold.tls.password=hunter2 # old | comment",
        "leasehold.tls.key=C:\\temp | single backslash",
        "leasehold.tls.key=C:\\ | ends with a backslash",
        "leasehold.strict | no value",
        "leasehold.tls.key=k leasehold.tls.password=hunter2 | two settings",
        "leasehold.bootstrap= | is blank",
        "leasehold.tls.key= | is blank",
        "leasehold.tls.pasword=hunter2 | did you mean leasehold.tls.password?",
        "leasehold.tls.password=hunter2 | leasehold.tls.key",
        "leasehold.margin=2 | (\"2\" from"
      })
  void mistakeIsReportedWithItsLineAndWithoutSecrets(String line, String cause) throws IOException {
    save(CLEAN + line);

    Run run = check(Map.of());

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(cause, "line 5").doesNotContain("hunter2");
  }

  @Test
  void unreadableFileIsReportedWithTheCause() throws IOException {
    assertThat(check(Map.of()).err()).contains("does not exist");
    save(CLEAN + "#".repeat(70_000));
    assertThat(check(Map.of()).err()).contains("larger than 64 KiB");
    Files.writeString(file(), CLEAN, StandardCharsets.UTF_16LE);
    assertThat(check(Map.of()).err()).contains("UTF-8");
  }

  @Test
  void certificateMustNameTheMember() throws IOException {
    save(
        CLEAN
            + "leasehold.cluster=test\nleasehold.tls.password=changeit \nleasehold.tls.key=%s\nleasehold.tls.trusted=%s"
                .formatted(TLS.resolve("ec.p12"), TLS.resolve("ca.crt"))
                .replace('\\', '/'));

    assertThat(check(Map.of(), "--id=n2").out())
        .contains("are valid", "password=<hidden>")
        .doesNotContain("changeit");
    Run wrong = check(Map.of());
    assertThat(wrong.code()).isOne();
    assertThat(wrong.err()).contains("ec.p12", "line 7");
    assertThat(wrong.out()).doesNotContain("are valid");
  }

  @Test
  void chainThatExceedsTheLimitOfTheJdkPassesWithAWarning() throws IOException {
    save(CLEAN + "leasehold.cluster=test");
    Path chain =
        Files.writeString(
            directory.resolve("chain.crt"),
            Files.readString(TLS.resolve("ec.crt"))
                + Files.readString(TLS.resolve("ca.crt")).repeat(10));

    Run run =
        check(
            Map.of(),
            "--id=n2",
            "--tls-key=" + TLS.resolve("ec-key.der"),
            "--tls-certificate=" + chain,
            "--tls-trusted=" + TLS.resolve("ca.crt"));

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.err()).contains(chain + " has 11 certificates");
  }

  @ParameterizedTest
  @CsvSource({
    "--client-port=7101, its own",
    "--http=7101, its own",
    "--role=client --connect=192.0.2.1:1, not a loopback",
    "--bind-host=0.0.0.0, not a loopback",
    "--strict, is a file"
  })
  void settingsThatCannotWorkFailTheCheck(String flags, String cause) throws IOException {
    save(CLEAN);
    Files.createFile(directory.resolve("data"));

    Run run = check(Map.of(), flags.split(" "));

    assertThat(run.code()).isOne();
    assertThat(run.err()).contains(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "--http-protect-reads, 2, set --http-token-file",
    "--http-tls-certificate=%s/ec.crt, 2, set --http-tls-key",
    "--http-tls-key=missing, 1, there is no file",
    "--http-tls-key=%s/ec.p12, 1, set --http-tls-password-file",
    "--http-tls-key=%s/ed25519.key --http-tls-certificate=%<s/rsa.crt, 1, does not match",
    "--http-tls-key=src/test/resources/https/expired.pem, 1, expired at",
    "--http-tls-key=src/test/resources/https/client.pem, 1, serverAuth"
  })
  void unusableHttpProtectionFailsTheCheck(String flags, int code, String cause)
      throws IOException {
    save(CLEAN);

    Run run = check(Map.of(), flags.formatted(TLS).split(" "));

    assertThat(run.err()).contains(cause);
    assertThat(run.code()).isEqualTo(code);
  }

  @Test
  void httpsAcceptsAnEncryptedKeyStore() throws IOException {
    save(CLEAN);
    Path password = Files.writeString(directory.resolve("password"), "changeit");

    Run run =
        check(
            Map.of(),
            "--http-tls-key=" + TLS.resolve("ec.p12"),
            "--http-tls-password-file=" + password);

    assertThat(run.code()).as(run.err()).isZero();
  }

  @Test
  void blankClusterIsRejected() throws IOException {
    save(CLEAN + "leasehold.strict=false\nleasehold.cluster=");
    Run inFile = check(Map.of());
    assertThat(inFile.code()).isEqualTo(2);
    assertThat(inFile.err()).contains("leasehold.cluster", "line 6", "is blank");
    assertThat(check(Map.of(), "--cluster=shop").err()).isEmpty();

    save(CLEAN);
    Run inVariable = check(Map.of("LEASEHOLD_CLUSTER", " "), "--from-environment");
    assertThat(inVariable.code()).isEqualTo(2);
    assertThat(inVariable.err()).contains("LEASEHOLD_CLUSTER", "is blank");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"", "'", "`"})
  void quotedTokenIsRejectedWithoutShowingIt(String quote) throws IOException {
    save(CLEAN);
    String secret = "0123456789abcdef";
    Path token = Files.writeString(directory.resolve("token"), quote + secret + quote + "\n");

    Run run = check(Map.of(), "--http-token-file=" + token);

    assertThat(run.code()).isOne();
    assertThat(run.err()).contains("the token in " + token + " is in quotes");
    assertThat(run.err() + run.out()).doesNotContain(secret);
  }

  private Path file() {
    return directory.resolve("node.properties");
  }

  private void save(String text) throws IOException {
    Files.writeString(file(), text);
  }

  private Run check(Map<String, String> variables, String... flags) {
    return Run.in(
        variables,
        Stream.concat(
                Stream.of(
                    "node", "--check", "--config=" + file(), "--dir=" + directory.resolve("data")),
                Stream.of(flags))
            .toArray(String[]::new));
  }
}
