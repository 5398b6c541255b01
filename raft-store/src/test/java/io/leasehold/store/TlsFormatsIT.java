package io.leasehold.store;

import static io.leasehold.store.TlsFixtures.files;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real handshakes with keys and certificates as other tools issue them. */
final class TlsFormatsIT {

  private static final String IDENTITY =
      "dns:{id}.shop.example,spiffe://example.org/shop/{id},n3=dns:gamma.example";

  @TempDir Path root;

  @Test
  void pkcs1Pkcs12AndEd25519MembersFormACluster() {
    assertEveryMemberServes(id ->
        switch (id) {
          case "n1" -> files("rsa-pkcs1.key", "rsa.crt");
          case "n2" -> files("ec-open.p12", "ec-open.p12");
          default -> files("ed25519.key", "ed25519.crt");
        });
  }

  @Test
  void membersWithOnlyDnsOrSpiffeNamesFormACluster() {
    assertEveryMemberServes(id -> mapped("mapped-" + id + ".crt"));
  }

  @ParameterizedTest
  @CsvSource({
    "mapped-n2.crt, maps to n1",
    "wildcard.crt, DNS:*.shop.example",
    "shared.crt, maps to several members"
  })
  void aNodeNeedsACertificateOfItsOwn(String certificate, String cause) {
    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() -> start("n1", FreeMembers.three(), mapped(certificate)))
        .withMessageContaining(cause);
  }

  @Test
  void certificateWithOnlyADnsNameFailsTheStartWithoutAnIdentityMapping() {
    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() -> start("n1", FreeMembers.three(), files("ec-sec1.key", "mapped-n1.crt")))
        .withMessageContainingAll("DNS:n1.shop.example", "leasehold.tls.identity");
  }

  /** The peer's own mapping lets it start as n2; the other node's mapping decides. */
  @ParameterizedTest
  @CsvSource({"shared.crt, n2=dns:n2.shop.example", "mapped-n3.crt, n2=dns:gamma.example"})
  void aPeerWithASharedOrAnotherMembersCertificateIsRejected(String certificate, String rule) {
    List<Member> members = FreeMembers.three().subList(0, 2);
    TlsFiles misconfigured =
        mapped(certificate).withIdentity(TlsIdentity.parse(rule + ",n1=dns:alpha.example"));
    try (StoreNode peer = start("n2", members, misconfigured);
        StoreNode node = start("n1", members, mapped("mapped-n1.crt"))) {
      awaitUntil("the rejection", () -> node.refused(PeerRefusal.CERTIFICATE) > 0);

      assertThat(node.status().leader()).isEmpty();
      assertThat(peer.status().leader()).isEmpty();
    }
  }

  private void assertEveryMemberServes(Function<String, TlsFiles> tls) {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withTls(tls.apply(config.nodeId())))) {
      StoreCluster.Client client = new StoreCluster.Client(1);
      client.open(cluster.leader(), Duration.ofMinutes(1));

      for (StoreNode node : cluster.nodes()) {
        assertThat(client.call(node).status()).isEqualTo(BatchReply.Status.APPLIED);
        assertThat(node.refused(PeerRefusal.CERTIFICATE)).isZero();
      }
    }
  }

  private StoreNode start(String id, List<Member> members, TlsFiles tls) {
    return StoreNode.start(StoreConfig.of("test", id, members, root.resolve(id)).withTls(tls));
  }

  private static TlsFiles mapped(String certificate) {
    return files("ec-sec1.key", certificate).withIdentity(TlsIdentity.parse(IDENTITY));
  }
}
