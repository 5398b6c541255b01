package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeCommandTest {

  private static final MemberConfig DEFAULTS =
      MemberConfig.of("leasehold", "n1", Member.parseAll("n1=127.0.0.1:7101"), Path.of("d/store"))
          .withElectionTimeout(Duration.ofMillis(500), Duration.ofSeconds(1));

  @Test
  void omittedOptionalFlagsGiveTheDefaultConfiguration() {
    assertThat(parse().config()).isEqualTo(DEFAULTS);
  }

  @Test
  void memberFlagsReachTheirSettings() {
    NodeCommand node =
        parse(
            "--auto-replace-after=1m",
            "--bootstrap=2026-03-31",
            "--fencing-token-floor=3000000000000000",
            "--listener",
            "--insecure",
            "--bind-host=::1",
            "--bind-port=7102",
            "--election-timeout=2s",
            "--allow-unsupported-ratis");

    assertThat(node.config())
        .isEqualTo(
            DEFAULTS
                .withAutoReplaceAfter(Duration.ofMinutes(1))
                .withBootstrap(LocalDate.of(2026, 3, 31))
                .withFencingTokenFloor(3_000_000_000_000_000L)
                .asListener()
                .withInsecureNetwork()
                .withBindHost("::1")
                .withBindPort(7102)
                .withElectionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(4))
                .withAllowUnsupportedRatis(true));
  }

  @Test
  void clientPortFlagsReachTheirSettings() {
    NodeCommand node =
        parse(
            "--client-port=7201",
            "--client-bind-host=::1",
            "--client-advertised-address=lb.example:443",
            "--client-identity=dns:{id}.example",
            "--client-revokers=ops, cron",
            "--client-admins=alice, bob",
            "--client-max-connections=5",
            "--client-max-sessions=6",
            "--client-max-leases=7");

    assertThat(node.config())
        .isEqualTo(
            DEFAULTS
                .withClientPort(7201)
                .withClientBindHost("::1")
                .withClientAdvertisedAddress("lb.example:443")
                .withClientIdentity(TlsIdentity.parse("dns:{id}.example"))
                .withClientRevokers(Set.of("ops", "cron"))
                .withClientAdmins(Set.of("alice", "bob"))
                .withClientMaxConnections(5)
                .withClientMaxSessions(6)
                .withClientMaxLeases(7));
  }

  @Test
  void clientConnectsToTheMembersHostsWithItsOwnKey() {
    RemoteLeasesConfig config =
        parse(
                "--role=auto",
                "--client-port=7201",
                "--tls-key=n1.key",
                "--tls-trusted=ca.crt",
                "--tls-client-key=worker.key",
                "--tls-client-certificate=worker.crt")
            .clientConfig();

    assertThat(config.seeds()).containsExactly("127.0.0.1:7201");
    assertThat(config.name()).hasValue("n1");
    assertThat(config.tls())
        .hasValue(new TlsFiles(Path.of("worker.key"), Path.of("worker.crt"), Path.of("ca.crt")));
  }

  @Test
  void flagsAcceptTheSpellingOfTheirProperties() {
    NodeCommand node =
        parse(
            "--role=auto",
            "--client-port=7201",
            "--insecure-network",
            "--tls-key=n1.key",
            "--tls-trusted=ca.crt",
            "--tls-client-key=worker.key",
            "--tls-client-certificates=worker.crt");

    assertThat(node.config().insecureNetwork()).isTrue();
    assertThat(node.clientConfig().tls().map(TlsFiles::certificates))
        .hasValue(Path.of("worker.crt"));
  }

  @Test
  void connectOverridesTheSeeds() {
    NodeCommand node = parse("--role=client", "--connect=127.0.0.2:1,127.0.0.3:1");

    assertThat(node.clientConfig().seeds()).containsExactly("127.0.0.2:1", "127.0.0.3:1");
  }

  @ParameterizedTest
  @CsvSource({
    "--client-admins=admin, --client-port",
    "--role=auto, --client-port",
    "--role=client, --connect",
    "--role=voter, --role",
    "--connect=127.0.0.1:7201, --role",
    "--role=member --tls-client-key=k, --tls-key",
    "--bootstrap=flase, --bootstrap",
    "--bootstrap= --check, must be a date",
    "--fencing-token-floor=2e15, --fencing-token-floor",
    "--auto-replace-after=soon, --auto-replace-after",
    "--log-to=syslog, --log-to"
  })
  void invalidFlagIsAUsageError(String flags, String named) {
    Run run = Run.of(arguments(flags.split(" ", -1)));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(named);
  }

  private static NodeCommand parse(String... flags) {
    String[] arguments = arguments(flags);
    return (NodeCommand)
        LeaseholdCommand.commandLineFor(arguments)
            .parseArgs(arguments)
            .subcommand()
            .commandSpec()
            .userObject();
  }

  private static String[] arguments(String... flags) {
    return Stream.concat(
            Stream.of("node", "--id=n1", "--members=n1=127.0.0.1:7101", "--dir=d", "--http=0"),
            Stream.of(flags))
        .toArray(String[]::new);
  }
}
