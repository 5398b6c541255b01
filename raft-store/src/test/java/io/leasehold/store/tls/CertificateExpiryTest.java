package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.Subscription;
import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The expiry warnings of members and clients, on a wall clock that the test sets. */
final class CertificateExpiryTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration WEEK = Duration.ofDays(7);

  private static TestCertificates certificates;
  private static TlsFiles tenDays;
  private static TlsFiles renewed;
  private static TlsFiles future;
  private static TlsFiles behindIntermediate;

  @TempDir Path directory;

  private volatile Instant now = Instant.now();
  private final InstantSource wallClock = () -> now;
  private final VirtualTime time = new VirtualTime();
  @AutoClose private final RecordedLog log = RecordedLog.of("io.leasehold.store.tls");

  @BeforeAll
  static void issue(@TempDir Path issued) {
    certificates =
        new TestCertificates(issued)
            .authority("ca", "-validity", "100")
            .authority("middle", "-signer", "ca", "-startdate", "-30d", "-validity", "50");
    String name = "leasehold:test/expiry-test";
    tenDays =
        certificates.certificate("short", "ca", name, "-startdate", "-30d", "-validity", "40");
    renewed = certificates.certificate("renewed", "ca", name, "-validity", "365");
    future =
        certificates.certificate("future", "ca", "leasehold-client:test/a", "-startdate", "+1d");
    behindIntermediate = certificates.certificate("leaf", "middle", name, "-validity", "365");
  }

  private List<String> warnings() {
    return log.warningsWith("expiry-test");
  }

  @Test
  void warningBeginsSevenDaysBeforeExpiryAndSaysExpiredAfterIt() throws IOException {
    Validity validity = validity(tenDays);
    Instant end = leaf(tenDays).getNotAfter().toInstant();
    String subject = "the certificate in " + tenDays.certificates();

    assertThat(validity.warning(end.minus(WEEK).minusSeconds(1))).isEmpty();
    assertThat(validity.warning(end.minus(WEEK)))
        .hasValue(subject + " is valid until " + end + ": renew it");
    assertThat(validity.problem(end)).isEmpty();
    assertThat(validity.warning(end.plusSeconds(1)))
        .isEqualTo(validity.problem(end.plusSeconds(1)))
        .hasValue(subject + " expired at " + end + ": renew it");
  }

  @Test
  void shortLivedCertificateWarnsOnlyInItsLastQuarter() throws IOException {
    TlsFiles day =
        certificates.certificate("day", "ca", "leasehold:test/expiry-test", "-validity", "1");
    Instant late = validity(day).until().minus(Duration.ofHours(6));
    now = late.minusSeconds(1);
    ClientTls client = new ClientTls("expiry-test", "test", day, wallClock);
    try (MemberTls member = member(day)) {
      assertThat(List.of(member.warning(), client.warning(), validity(day).upcoming(now)))
          .allMatch(Optional::isEmpty);
      assertThat(member.hasCertificateWarning()).isFalse();

      now = late;
      assertThat(List.of(member.warning(), client.warning(), validity(day).upcoming(now)))
          .allMatch(Optional::isPresent);
      assertThat(member.hasCertificateWarning()).isTrue();
    }
  }

  @Test
  void caNearItsExpiryCausesAWarningEvenIfTheCertificateExpiresFirst() throws IOException {
    certificates.authority("brief", "-validity", "8");
    Validity validity =
        validity(
            certificates.certificate(
                "late", "brief", "leasehold:test/a", "-startdate", "+6d+12H", "-validity", "1"));

    assertThat(validity.warning(now.plus(WEEK.minusHours(2)))).isEmpty();
    assertThat(validity.warning(now.plus(WEEK.plusHours(2))).orElseThrow())
        .startsWith("the CA certificate \"CN=brief\"");
  }

  @Test
  void shortLivedIssuerWarnsOnlyInItsLastEighth() throws IOException {
    certificates.authority("daily", "-signer", "ca", "-startdate", "-19H", "-validity", "1");
    TlsFiles issued = certificates.certificate("fresh", "daily", "leasehold:test/expiry-test");
    Path chain = certificates.together("fresh", "daily");

    for (TlsFiles files : List.of(issued, new TlsFiles(issued.key(), chain, renewed.trusted()))) {
      Instant late = validity(files).until().minus(Duration.ofHours(3));
      now = late.minusSeconds(1);
      ClientTls client = new ClientTls("expiry-test", "test", files, wallClock);
      try (MemberTls member = member(files)) {
        assertThat(List.of(member.warning(), client.warning())).allMatch(Optional::isEmpty);
        assertThat(member.hasCertificateWarning()).isFalse();

        now = late;
        assertThat(List.of(member.warning(), client.warning()))
            .allMatch(warning -> warning.orElseThrow().contains("CN=daily"));
        assertThat(member.hasCertificateWarning()).isTrue();
      }
    }
  }

  @Test
  void issuerThatLivesEightWeeksWarnsForSevenDays() throws IOException {
    certificates.authority("weeks", "-signer", "ca", "-validity", "56");
    TlsFiles issued = certificates.certificate("below", "weeks", "leasehold:test/a");
    Path chain = certificates.together("below", "weeks");

    for (TlsFiles files : List.of(issued, new TlsFiles(issued.key(), chain, renewed.trusted()))) {
      Validity validity = validity(files);
      Instant late = validity.until().minus(WEEK);

      assertThat(validity.warning(late.minusSeconds(1))).isEmpty();
      assertThat(validity.warning(late).orElseThrow()).contains("CN=weeks");
    }
  }

  @Test
  void directlyTrustedEndCertificateWarnsInItsLastQuarter() throws IOException {
    TlsFiles issued =
        certificates.certificate("pinned", "ca", "leasehold:test/a", "-validity", "1");
    Validity validity =
        validity(new TlsFiles(issued.key(), issued.certificates(), issued.certificates()));
    Instant late = validity.until().minus(Duration.ofHours(6));

    assertThat(validity.warning(late.minusSeconds(1))).isEmpty();
    assertThat(validity.warning(late).orElseThrow()).startsWith("the certificate in");
  }

  @Test
  void intermediateOrCaThatExpiresFirstIsNamedWithItsFile() throws IOException {
    Path chain = certificates.together("leaf", "middle");
    Validity viaMiddle = validity(new TlsFiles(behindIntermediate.key(), chain, renewed.trusted()));
    Validity direct = validity(renewed);

    assertThat(viaMiddle.warning(now.plus(Duration.ofDays(14))).orElseThrow())
        .startsWith("the intermediate certificate \"CN=middle\" in " + chain + " is valid until");
    assertThat(viaMiddle.problem(now.plus(Duration.ofDays(21)))).isPresent();
    assertThat(direct.warning(now.plus(Duration.ofDays(94))).orElseThrow())
        .startsWith("the CA certificate \"CN=ca\" in " + renewed.trusted() + " is valid until");
    assertThat(direct.warning(now.plus(Duration.ofDays(101))).orElseThrow()).contains("expired at");
    assertThat(direct.problem(now.plus(Duration.ofDays(101)))).isEmpty();
  }

  @Test
  void unusedCertificatesInABundleAreIgnored() throws IOException {
    TlsFiles bundles =
        new TlsFiles(
            renewed.key(),
            certificates.together("renewed", "middle"),
            certificates.together("middle", "ca"));

    assertThat(validity(bundles).until()).isEqualTo(validity(renewed).until());
  }

  @Test
  void clientOfAnotherCaIsWarnedAboutTheMembersCa() throws IOException {
    TlsFiles files =
        new TlsFiles(renewed.key(), renewed.certificates(), behindIntermediate.trusted());

    assertThat(validity(files).warning(now.plus(Duration.ofDays(14))).orElseThrow())
        .startsWith("the CA certificate \"CN=middle\"");
  }

  @Test
  void clientLogsDailyUntilItsFilesAreRenewed() throws IOException {
    ClientTls client = new ClientTls("expiry-test", "test", install(tenDays), wallClock);
    assertThat(client.refresh()).isEqualTo(Duration.ofMinutes(1));

    assertLogsDaily(client::refresh);
    assertThat(client.refresh()).isEqualTo(Duration.ofSeconds(5));
    assertThat(client.timeToExpiry()).isEqualTo(Duration.ofDays(6));

    install(renewed);
    now = now.plus(DAY);
    assertThat(client.refresh()).isEqualTo(Duration.ofMinutes(1));
    assertThat(client.warning()).isEmpty();
    assertThat(client.timeToExpiry()).isGreaterThan(Duration.ofDays(90));
    assertThat(warnings()).hasSize(2);
  }

  @Test
  void memberLogsDailyUntilItsFilesAreRenewed() throws IOException {
    try (MemberTls member = member(install(tenDays))) {
      member.start();
      assertLogsDaily(member::tick);
      assertThat(member.timeToExpiry()).isEqualTo(Duration.ofDays(6));

      install(renewed);
      await().until(() -> member.warning().isEmpty());
      assertThat(member.timeToExpiry()).isGreaterThan(Duration.ofDays(90));
    }
  }

  @Test
  void clientWarnsOnlyWhileReloadsKeepFailing() throws IOException {
    TlsFiles files = install(renewed);
    ClientTls client = new ClientTls("expiry-test", "test", files, wallClock);

    for (int renewal = 0; renewal < 2; renewal++) {
      Files.delete(files.key());
      assertThat(warningAfter(Duration.ofMinutes(1), client)).isEmpty();
      assertThat(warningAfter(Duration.ofSeconds(29), client)).isEmpty();
      assertThat(warningAfter(Duration.ofSeconds(1), client).orElseThrow())
          .contains("cannot be reloaded", "there is no file " + files.key());
      assertThat(client.expiryWarning()).isEmpty();

      install(renewed);
      assertThat(warningAfter(Duration.ofSeconds(5), client)).isEmpty();
    }
  }

  @Test
  void failingReloadsDoNotHideAnExpiry() throws IOException {
    TlsFiles files = install(tenDays);
    ClientTls client = new ClientTls("expiry-test", "test", files, wallClock);
    Files.delete(files.key());

    assertThat(warningAfter(DAY, client)).isEmpty();
    assertThat(warningAfter(WEEK, client).orElseThrow())
        .contains("cannot be reloaded", "is valid until");
  }

  private Optional<String> warningAfter(Duration wait, ClientTls client) {
    now = now.plus(wait);
    var _ = client.refresh();
    return client.warning();
  }

  @Test
  void memberAndHttpsPortWarnOnlyWhileReloadsKeepFailing() throws IOException {
    TlsFiles files = install(renewed);
    try (RecordedLog httpsLog = RecordedLog.of(HttpsCertificate.class.getName());
        MemberTls member = member(files);
        HttpsCertificate https = new HttpsCertificate(files, time, wallClock)) {
      Files.delete(files.key());
      member.start();
      https.start();
      await().until(() -> !warnings().isEmpty() && !httpsLog.warningsWith("reload").isEmpty());
      assertThat(List.of(member.warning(), https.warning())).allMatch(Optional::isEmpty);

      now = now.plusSeconds(30);
      time.advance(Duration.ofSeconds(5));
      member.tick();
      await().until(() -> member.warning().isPresent() && https.warning().isPresent());
      assertThat(member.warning().orElseThrow()).contains("TLS files cannot be reloaded");
      assertThat(https.warning().orElseThrow()).contains("HTTPS files cannot be reloaded");

      install(renewed);
      await().until(() -> member.warning().isEmpty() && https.warning().isEmpty());
    }
  }

  private void assertLogsDaily(Runnable check) throws IOException {
    check.run();
    assertThat(warnings()).isEmpty();
    now = validity(tenDays).until().minus(WEEK);
    check.run();
    now = now.plus(DAY).minusSeconds(1);
    check.run();
    assertThat(warnings()).singleElement().asString().contains("tls.crt is valid until");
    now = now.plusSeconds(1);
    check.run();
    assertThat(warnings()).hasSize(2);
  }

  @Test
  void clientKeepsItsCertificateUntilTheRenewedOneIsValid() throws IOException {
    ClientTls client = new ClientTls("expiry-test", "test", install(tenDays), wallClock);
    var before = client.context();

    install(future);
    assertThat(client.context()).isSameAs(before);
    assertThat(client.context()).isSameAs(before);
    assertThat(warnings()).singleElement().asString().contains("tls.crt is not valid before");

    now = now.plus(Duration.ofDays(2));
    assertThat(client.context()).isNotSameAs(before);
  }

  @Test
  void clientDropsARemovedCaEvenIfItsNewCertificateIsNotYetValid() throws IOException {
    Path trusted = Files.copy(certificates.together("ca", "middle"), directory.resolve("ca.crt"));
    TlsFiles both = new TlsFiles(tenDays.key(), tenDays.certificates(), trusted);
    ClientTls client = new ClientTls("expiry-test", "test", install(both), wallClock);
    var before = client.context();

    install(future);
    Files.writeString(trusted, Files.readString(tenDays.trusted()));

    assertThat(client.context()).isNotSameAs(before);
  }

  /** The JDK validates against the system clock, so the test's clock starts in the past. */
  @Test
  void memberLoadsARenewedCertificateOnceItIsValid() throws IOException {
    TlsFiles old =
        certificates.certificate(
            "old", "ca", "leasehold:test/expiry-test", "-startdate", "-2d", "-validity", "20");
    now = now.minus(DAY);
    try (MemberTls member = member(install(old))) {
      member.start();
      install(renewed);
      await()
          .until(() -> warnings().stream().anyMatch(line -> line.contains("is not valid before")));

      now = Instant.now();
      time.advance(Duration.ofSeconds(5));
      member.tick();
      await().until(() -> member.timeToExpiry().toDays() > 90);
    }
  }

  @Test
  void memberDoesNotStartWithAnExpiredCertificateButAClientDoes() throws IOException {
    Instant end = validity(tenDays).until();
    now = end.plusSeconds(1);
    String expired = tenDays.certificates() + " expired at " + end;

    assertThatThrownBy(() -> member(tenDays)).hasMessageContaining(expired);
    ClientTls client = new ClientTls("expiry-test", "test", tenDays, wallClock);
    assertThat(client.problem().orElseThrow()).contains(expired);
    assertThat(client.timeToExpiry()).isEqualTo(Duration.ofSeconds(-1));
  }

  @Test
  void connectedClientIsReportedDailyPerIdentityDuringItsLastWeek() throws IOException {
    ExpiringClients clients = new ExpiringClients("expiry-test");
    Validity validity = validity(tenDays);
    Instant first = validity.until().minus(WEEK);
    var unused = clients.connected("billing", validity, now);
    unused = clients.connected("billing", validity, now);
    Subscription leaving = clients.connected("reports", validity, now);
    leaving.close();

    clients.tick(first.minus(DAY));
    assertThat(warnings()).isEmpty();
    clients.tick(first);
    clients.tick(first.plus(Duration.ofHours(23)));
    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("client billing is connected", "is valid until " + validity.until());
    clients.tick(first.plus(DAY));
    clients.tick(validity.until().plusSeconds(1));
    assertThat(warnings()).hasSize(2);
  }

  @Test
  void warningsAboutClientsAreBounded() throws IOException {
    ExpiringClients clients = new ExpiringClients("expiry-test");
    Validity validity = validity(tenDays);

    for (int i = 0; i < 2 * ExpiringClients.IDENTITIES_MAX; i++) {
      clients.connected("client-" + i, validity, validity.until()).close();
    }

    assertThat(warnings()).hasSize(ExpiringClients.IDENTITIES_MAX);
  }

  private MemberTls member(TlsFiles files) {
    List<Member> members = List.of(new Member("expiry-test", "127.0.0.1", 1));
    return TlsSetup.open(members, directory, files, time, wallClock);
  }

  /** Replaces the key and the certificate together, by one rename. */
  private TlsFiles install(TlsFiles issued) throws IOException {
    Path file = TlsSetup.install(directory.resolve("tls.crt"), issued.key(), issued.certificates());
    return new TlsFiles(file, file, issued.trusted());
  }

  private static Validity validity(TlsFiles files) throws IOException {
    return Validity.of(PemFiles.read(files), files);
  }

  private static X509Certificate leaf(TlsFiles files) throws IOException {
    return PemFiles.read(files).chain().getFirst();
  }
}
