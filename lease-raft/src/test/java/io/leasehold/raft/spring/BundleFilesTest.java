package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.tls.AddressBook;
import io.leasehold.store.tls.ClientTls;
import io.leasehold.store.tls.MemberTls;
import io.leasehold.store.tls.TlsCheck;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** The warnings of members and clients whose TLS files are copies of an SSL bundle. */
final class BundleFilesTest {

  private static final List<Member> MEMBERS = List.of(new Member("n1", "127.0.0.1", 1));

  private static TestCertificates certificates;
  private static TlsFiles issued;

  @TempDir Path directory;

  private volatile Instant now = Instant.now();
  private final InstantSource wallClock = () -> now;
  private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();

  @BeforeAll
  static void issue(@TempDir Path folder) {
    certificates =
        new TestCertificates(folder)
            .authority("root")
            .authority("upper", "-signer", "root")
            .authority("lower", "-signer", "upper");
    issued = certificates.certificate("n1", "lower", "leasehold:test/n1", "-validity", "30");
  }

  @Test
  void rejectedUpdateWarnsLikeAFailedReloadUntilItIsCorrected() throws IOException {
    TlsFiles files = export(bundle("lower", "upper"));
    ClientTls client = new ClientTls("billing", "test", files, wallClock);
    try (MemberTls member = member(files)) {
      bundles.updateBundle("leases", bundle("upper", "lower"));
      assertThat(warningsAfter(Duration.ZERO, member, client)).allMatch(Optional::isEmpty);

      assertThat(warningsAfter(Duration.ofSeconds(30), member, client))
          .allSatisfy(warning ->
              assertThat(warning.orElse(""))
                  .contains("cannot be reloaded", "bundle \"leases\"", "before its issuer"));

      bundles.updateBundle("leases", bundle("lower", "upper"));
      assertThat(warningsAfter(Duration.ZERO, member, client)).allMatch(Optional::isEmpty);
    }
  }

  @Test
  void expiryWarningNamesTheBundleInsteadOfItsCopy() throws IOException {
    TlsFiles files = export(bundle("lower", "upper"));
    ClientTls client = new ClientTls("billing", "test", files, wallClock);
    try (MemberTls member = member(files)) {
      assertThat(warningsAfter(Duration.ofDays(29), member, client))
          .allSatisfy(warning ->
              assertThat(warning.orElse(""))
                  .contains("bundle \"leases\" is valid until")
                  .doesNotContain(".p12"));
    }
  }

  @Test
  void rejectionNamesTheBundleInsteadOfItsCopies() {
    TlsFiles files = export(bundle());

    assertThat(TlsCheck.ofMember(config(files), files, wallClock).orElseThrow())
        .contains("keystore of SSL bundle \"leases\"", "truststore of SSL bundle \"leases\"")
        .doesNotContain(".p12");
  }

  private List<Optional<String>> warningsAfter(Duration wait, MemberTls member, ClientTls client) {
    now = now.plus(wait);
    member.tick();
    var _ = client.refresh();
    return List.of(member.warning(), client.warning());
  }

  private TlsFiles export(SslBundle bundle) {
    bundles.registerBundle("leases", bundle);
    return BundleFiles.of(bundles, "leases");
  }

  private static SslBundle bundle(String... intermediates) {
    Path chain = certificates.withIssuers(issued, intermediates).certificates();
    return SslBundle.of(
        new PemSslStoreBundle(
            PemSslStoreDetails.forCertificate(chain.toUri().toString())
                .withPrivateKey(issued.key().toUri().toString()),
            PemSslStoreDetails.forCertificate(certificates.together("root").toUri().toString())));
  }

  private StoreConfig config(TlsFiles files) {
    return StoreConfig.of("test", "n1", MEMBERS, directory).withTls(files);
  }

  private MemberTls member(TlsFiles files) {
    return MemberTls.open(
        config(files),
        files,
        new AddressBook(() -> MEMBERS),
        (_, _) -> {},
        new VirtualTime(),
        wallClock.withZone(ZoneOffset.UTC));
  }
}
