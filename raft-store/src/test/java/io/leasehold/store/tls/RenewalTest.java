package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Which changed files replace those in use, and which cause a warning. */
final class RenewalTest {

  private static final String NAME = "renewal-test";
  private static final String CLIENT = "leasehold-client:test/billing";
  private static final String ONE_STEP = "was replaced in one step";

  private static TestCertificates certificates;
  private static TlsFiles ofOld;
  private static TlsFiles ofNew;
  private static TlsFiles ofSeparate;
  private static TlsFiles serverOnly;
  private static TlsFiles withoutIntermediate;
  private static TlsFiles nameless;
  private static TlsFiles mapped;
  private static TlsFiles memberOfOld;
  private static TlsFiles memberOfNew;

  @TempDir Path directory;

  private volatile Instant now = Instant.now();
  private final InstantSource wallClock = () -> now;
  @AutoClose private final RecordedLog log = RecordedLog.of("io.leasehold.store.tls");

  @BeforeAll
  static void issue(@TempDir Path issued) {
    certificates =
        new TestCertificates(issued)
            .authority("old")
            .authority("new", "-dname", "CN=old") // a renewed CA keeps its name
            .authority("separate")
            .authority("middle", "-signer", "old")
            .uriConstrainedAuthority("narrow", "old");
    ofOld = certificates.certificate("of-old", "old", CLIENT, "-validity", "30");
    ofNew = certificates.certificate("of-new", "new", CLIENT);
    ofSeparate = certificates.certificate("of-separate", "separate", CLIENT);
    serverOnly = certificates.certificate("server", "old", CLIENT, "-ext", "eku=serverAuth");
    withoutIntermediate =
        certificates.certificate("of-middle", "middle", CLIENT, "-ext", "eku=clientAuth");
    nameless = certificates.certificate("nameless", "old", CLIENT, "-ext", "san=ip:127.0.0.1");
    mapped = certificates.certificate("mapped", "old", "spiffe://example.org/billing");
    memberOfOld = certificates.node(NAME, "old");
    memberOfNew = certificates.node(NAME, "new");
  }

  static Stream<Arguments> rejectedRenewals() {
    TlsFiles constrained = certificates.certificate("of-narrow", "narrow", CLIENT);
    return Stream.of(
        Arguments.of(serverOnly, "key usage", "sign it for client authentication"),
        Arguments.of(withoutIntermediate, "\"CN=middle\" is missing", "append the intermediate"),
        Arguments.of(ofSeparate, "separate CA for clients", "or restart this client"),
        Arguments.of(nameless, "no URI or DNS name", "with the client's name"),
        Arguments.of(memberOfOld, "names a member", "install a client's certificate"),
        Arguments.of(
            certificates.withIssuers(constrained, "narrow"), "constraints", "identity mapping"),
        Arguments.of(
            certificates.withChainLength(ofOld, 11, "old"), "11 certificates", "keep only"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("rejectedRenewals")
  void clientKeepsItsFilesAndWarnsUntilARejectedRenewalIsCorrected(
      TlsFiles renewed, String cause, String remedy) throws IOException {
    ClientTls client = client(ofOld, "old");
    SslContext before = client.context();

    install(renewed, "old");
    assertThat(client.context()).isSameAs(before);
    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("keeps the previous ones", directory.resolve("own").toString(), cause, remedy);
    now = now.plusSeconds(30);
    assertThat(client.refresh()).isEqualTo(Duration.ofSeconds(5));
    assertThat(client.warning().orElseThrow()).contains("cannot be reloaded", cause, remedy);

    assertThat(loads(client, certificates.withIssuers(withoutIntermediate, "middle"), "old"))
        .isTrue();
    assertThat(client.warning()).isEmpty();
  }

  @Test
  void clientMovesToASeparateCaThatItsTrustedFileHas() throws IOException {
    assertThat(loads(client(ofOld, "old"), ofSeparate, "old", "separate")).isTrue();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientWhoseCaWasNeverInItsTrustedFileLoadsAnyRenewal() throws IOException {
    ClientTls client = client(ofSeparate, "old");

    for (TlsFiles renewed : List.of(ofSeparate, ofNew, withoutIntermediate)) {
      assertThat(loads(client, renewed, "old")).isTrue();
    }
    assertThat(warnings()).isEmpty();
    assertThat(loads(client, serverOnly, "old")).isTrue();
  }

  @Test
  void clientLoadsARenewalWithNamesThatOnlyTheMembersCanMap() throws IOException {
    assertThat(loads(client(ofOld, "old"), mapped, "old")).isTrue();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientLoadsAnyFilesThatRemoveACa() throws IOException {
    assertThat(loads(client(ofOld, "old", "new"), withoutIntermediate, "old")).isTrue();
    assertThat(loads(client(ofOld, "old", "new"), ofOld, "new")).isTrue();
    assertThat(warnings()).isEmpty();
    assertThat(loads(client(ofOld, "old", "new"), serverOnly, "old")).isTrue();
  }

  @Test
  void clientLoadsAnyFilesOnceItsCertificateHasExpired() throws IOException {
    ClientTls client = client(ofOld, "old");
    now = now.plus(Duration.ofDays(31));

    assertThat(loads(client, serverOnly, "old")).isTrue();
  }

  @Test
  void warningAboutAnUnusableCertificateOutlastsThePreviousOne() throws IOException {
    ClientTls client = client(ofOld, "old");
    assertThat(loads(client, serverOnly, "old")).isFalse();
    now = now.plus(Duration.ofDays(31));

    assertThat(loads(client, serverOnly, "old")).isTrue();
    assertThat(client.warning().orElseThrow()).contains("lacks clientAuth");
    assertThat(warnings()).last().asString().contains("lacks clientAuth");

    assertThat(loads(client, mapped, "old")).isTrue();
    assertThat(client.warning()).isEmpty();
  }

  @Test
  void clientLoadsTheRejectedFilesWhenItsCertificateExpires() throws IOException {
    ClientTls client = client(ofOld, "old");
    assertThat(loads(client, ofSeparate, "old")).isFalse();

    now = now.plus(Duration.ofDays(31));

    assertThat(client.refresh()).isEqualTo(Duration.ofMinutes(1));
    assertThat(client.timeToExpiry()).isPositive();
  }

  @Test
  void clientStartsWithAnyFiles() throws IOException {
    for (TlsFiles files : List.of(serverOnly, withoutIntermediate, ofSeparate, memberOfOld)) {
      ClientTls client = client(files, "old");

      assertThat(client.refresh()).isEqualTo(Duration.ofMinutes(1));
      assertThat(client.warning()).isEmpty();
    }
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientLoadsTheThreeStepsToANewCaSilently() throws IOException {
    ClientTls client = client(ofOld, "old");

    assertThat(loads(client, ofOld, "old", "new")).isTrue();
    assertThat(loads(client, ofNew, "old", "new")).isTrue();
    assertThat(loads(client, ofNew, "new")).isTrue();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientOfASeparateCaFollowsTheMembersThreeStepsSilently() throws IOException {
    ClientTls client = client(ofSeparate, "old");

    assertThat(loads(client, ofSeparate, "old", "new")).isTrue();
    assertThat(loads(client, ofSeparate, "new")).isTrue();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientLoadsARootInPlaceOfItsIntermediateOrOfAWrongCaSilently() throws IOException {
    assertThat(loads(client(ofSeparate, "middle"), ofSeparate, "old")).isTrue();
    assertThat(loads(client(ofOld, "separate"), ofOld, "old")).isTrue();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void clientLoadsACaThatIsReplacedInOneStepAndWarns() throws IOException {
    assertThat(loads(client(ofOld, "old"), ofNew, "new")).isTrue();
    assertThat(loads(client(ofOld, "old", "separate"), ofNew, "new", "separate")).isTrue();
    assertThat(loads(client(ofSeparate, "old"), ofSeparate, "new")).isTrue();

    assertThat(warnings()).hasSize(3).allSatisfy(this::assertIsOneStepWarning);
  }

  @Test
  void clientWarnsOnceIfTheReplacedCaArrivesBeforeItsCertificate() throws IOException {
    ClientTls client = client(ofOld, "old");

    assertThat(loads(client, ofOld, "new")).isTrue();
    assertThat(loads(client, ofNew, "new")).isTrue();
    assertThat(warnings()).singleElement().satisfies(this::assertIsOneStepWarning);
  }

  @Test
  void memberLoadsTheThreeStepsToANewCaSilently() throws IOException {
    try (MemberTls member = member(memberOfOld, "old")) {
      member.start();
      TlsSetup.install(directory.resolve("trusted"), certificates.together("old", "new"));
      awaitReloads(1);
      TlsSetup.install(directory.resolve("own"), memberOfNew.key(), memberOfNew.certificates());
      awaitReloads(2);
      TlsSetup.install(directory.resolve("trusted"), memberOfNew.trusted());
      awaitReloads(3);
      TlsSetup.install(
          directory.resolve("trusted"),
          memberOfNew.trusted()); // its reload follows any warning of the last
      awaitReloads(4);

      assertThat(warnings()).isEmpty();
    }
  }

  @Test
  void memberLoadsACaThatIsReplacedInOneStepAndWarns() throws IOException {
    try (MemberTls member = member(memberOfOld, "old")) {
      install(memberOfNew, "new");
      member.start();

      awaitReloads(1);
      await()
          .untilAsserted(
              () -> assertThat(warnings()).singleElement().satisfies(this::assertIsOneStepWarning));
      assertThat(member.warning()).isEmpty();
    }
  }

  @Test
  void memberKeepsItsFilesIfTheRenewedChainIsTooLong() throws IOException {
    try (MemberTls member = member(memberOfOld, "old")) {
      install(certificates.withChainLength(memberOfOld, 11, "old"), "old");
      member.start();
      await().until(() -> !warnings().isEmpty());

      now = now.plusSeconds(30);
      member.tick();
      assertThat(member.warning().orElseThrow()).contains("cannot be reloaded", "11 certificates");
    }
  }

  @Test
  void chainThatIsTooLongStartsWithAWarning() throws IOException {
    member(certificates.withChainLength(memberOfOld, 11, "old"), "old").close();
    client(certificates.withChainLength(ofOld, 11, "old"), "old");

    assertThat(warnings())
        .hasSize(2)
        .allMatch(line -> line.contains(directory.resolve("own") + " has 11 certificates"));
  }

  private void assertIsOneStepWarning(String line) {
    assertThat(line).contains(directory.resolve("trusted").toString(), ONE_STEP, "put both CAs");
  }

  private List<String> warnings() {
    return log.warningsWith(NAME);
  }

  private int reloads() {
    return log.linesWith(NAME + " reloaded its TLS files").size();
  }

  private void awaitReloads(int count) {
    await().until(() -> reloads() >= count);
  }

  private ClientTls client(TlsFiles own, String... trusted) throws IOException {
    return new ClientTls(NAME, "test", install(own, trusted), wallClock);
  }

  private boolean loads(ClientTls client, TlsFiles own, String... trusted) throws IOException {
    int before = reloads();
    install(own, trusted);
    var _ = client.refresh();
    return reloads() > before;
  }

  private MemberTls member(TlsFiles own, String... trusted) throws IOException {
    TlsFiles files = install(own, trusted);
    List<Member> members = List.of(new Member(NAME, "127.0.0.1", 1));
    return TlsSetup.open(members, directory, files, new VirtualTime(), wallClock);
  }

  private TlsFiles install(TlsFiles own, String... trusted) throws IOException {
    Path file = TlsSetup.install(directory.resolve("own"), own.key(), own.certificates());
    return new TlsFiles(
        file, file, TlsSetup.install(directory.resolve("trusted"), certificates.together(trusted)));
  }
}
