package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Reading and validating TLS files. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
final class PemFilesTest {

  @TempDir static Path certificateFolder;
  private static TestCertificates certificates;
  private static TlsFiles own;

  @TempDir Path folder;

  @BeforeAll
  static void makeCertificates() {
    certificates = new TestCertificates(certificateFolder).authority("ca");
    own = certificates.node("n1", "ca");
  }

  private static TlsFiles trusting(Path trusted) {
    return new TlsFiles(own.key(), own.certificates(), trusted);
  }

  private Path withSpaces(long size) throws IOException {
    Path file = folder.resolve("trusted-" + size);
    Files.copy(own.trusted(), file);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {'\n'}), size - 1);
    }
    return file;
  }

  @Test
  void fileSizeIsLimitedToOneMebibyte() throws Exception {
    Path largest = withSpaces(1024 * 1024);
    Path larger = withSpaces(1024 * 1024 + 1);

    assertThat(PemFiles.read(trusting(largest)).chain()).hasSize(1);
    assertThatThrownBy(() -> PemFiles.read(trusting(larger)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(larger + " is larger than 1 MiB");
  }

  @Test
  void nonRegularFileIsRejected() {
    assertThatThrownBy(() -> PemFiles.read(trusting(folder)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(folder + " is not a regular file");
    assertThatThrownBy(() -> PemFiles.read(new TlsFiles(folder, own.certificates(), own.trusted())))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(folder + " is not a regular file");
  }

  @Test
  void certificateWithAnUntrustedCaOrAMissingKeyUsageIsRejected() throws Exception {
    TestCertificates foreign = certificates.authority("foreign");
    TlsFiles untrusted = trusting(foreign.together("foreign"));
    TlsFiles clientAuthOnly =
        certificates.certificate("calling", "ca", "leasehold:test/n1", "-ext", "eku=clientAuth");
    TlsFiles serverAuthOnly =
        certificates.certificate("called", "ca", "leasehold:test/n1", "-ext", "eku=serverAuth");

    for (TlsFiles refused : List.of(untrusted, clientAuthOnly, serverAuthOnly)) {
      PemFiles read = PemFiles.read(refused);
      assertThatThrownBy(() -> read.requireTrusted(refused))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith(
              "the certificate in %s would be rejected by members that trust %s ("
                  .formatted(refused.certificates(), refused.trusted()));
    }
  }

  @Test
  void missingIntermediateIsNamedWithItsRemedy() throws Exception {
    TlsFiles issued = certificates.authority("middle", "-signer", "ca").node("n1", "middle");
    TlsFiles files = new TlsFiles(issued.key(), issued.certificates(), own.trusted());

    assertThatThrownBy(() -> PemFiles.read(files).requireTrusted(files))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(
            files.certificates().toString(), "\"CN=middle\" is missing", "append the intermediate");
  }

  @Test
  void uriNameConstraintIsExplainedAndPermitsASpiffeName() throws Exception {
    certificates.uriConstrainedAuthority("narrow", "ca");
    TlsFiles permitted = belowNarrow("spiffe", "spiffe://example.org/n1");
    TlsFiles files = belowNarrow("opaque", "leasehold:test/n1");

    PemFiles.read(permitted).requireTrusted(permitted);
    assertThatThrownBy(() -> PemFiles.read(files).requireTrusted(files))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(
            files.certificates().toString(),
            files.trusted().toString(),
            "name constraints of \"CN=narrow\"",
            "identity mapping");
  }

  private static TlsFiles belowNarrow(String alias, String uri) {
    Path key = certificates.certificate(alias, "narrow", uri).key();
    return new TlsFiles(key, certificates.together(alias, "narrow"), own.trusted());
  }

  @Test
  void blockWithOpenSslTrustSettingsIsNamedWithItsRemedy() throws Exception {
    // What openssl x509 -addtrust serverAuth appends.
    Path trusted = trustedCertificateBlock("300c300a06082b06010505070301");

    assertThatThrownBy(() -> PemFiles.read(trusting(trusted)))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(trusted.toString(), "TRUSTED CERTIFICATE", "openssl x509");
  }

  @Test
  void trustedCertificateBlockWithoutTrustSettingsIsRead() throws Exception {
    PemFiles pem = PemFiles.read(trusting(trustedCertificateBlock("")));

    assertThat(pem.authorities().getAcceptedIssuers()).hasSize(1);
  }

  private Path trustedCertificateBlock(String settingsHex) throws Exception {
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(PemFiles.read(own).authorities().getAcceptedIssuers()[0].getEncoded());
    der.write(HexFormat.of().parseHex(settingsHex));
    return Files.writeString(
        folder.resolve("ca-bundle.trust.crt"),
        TestCertificates.pem("TRUSTED CERTIFICATE", der.toByteArray()));
  }

  @Test
  void everyStepOfACaRotationIsAccepted() throws Exception {
    certificates.authority("new");
    Path both = certificates.together("ca", "new");
    TlsFiles renewed = certificates.node("n1", "new");

    for (TlsFiles step :
        List.of(
            own,
            trusting(both),
            new TlsFiles(renewed.key(), renewed.certificates(), both),
            renewed)) {
      PemFiles.read(step).requireTrusted(step);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX's unprivileged symbolic links")
  void symbolicLinkIsFollowed() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("link"), own.trusted());

    assertThat(PemFiles.read(trusting(link)).chain()).hasSize(1);
  }
}
