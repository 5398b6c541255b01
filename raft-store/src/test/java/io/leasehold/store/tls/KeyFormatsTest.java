package io.leasehold.store.tls;

import static io.leasehold.store.TlsFixtures.file;
import static io.leasehold.store.TlsFixtures.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyFormatsTest {

  private static final String PASSWORD = "changeit";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "rsa-pkcs1.key, rsa.crt, CN=n1",
    "ec-sec1.key, ec.crt, CN=n2",
    "ed25519.key, ed25519.crt, CN=n3",
    "ec-key.der, ec-crt.der, CN=n2",
    "ec-open.p12, ec-open.p12, CN=n2",
    "ec-combined.pem, ec-combined.pem, CN=n2",
    "ec-sec1.key, ec.p7b, CN=n2"
  })
  void readsUnencryptedFormats(String key, String certificates, String subject) throws IOException {
    assertThat(subjectOf(files(key, certificates))).isEqualTo(subject);
    assertThat(Security.getProvider("BC")).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ec-pkcs8-aes.key",
        "ec-pkcs8-des3.key",
        "ec-pbes1.key",
        "ec-sec1-aes.key",
        "ec.p12",
        "ec-legacy.p12",
        "ec.jks"
      })
  void encryptedFormatsNeedTheRightPassword(String key) throws IOException {
    TlsFiles locked = files(key, "ec.crt");
    TlsFiles wrong = locked.withPassword(TlsPassword.of("hunter2"));

    assertThat(subjectOf(locked.withPassword(TlsPassword.of(PASSWORD)))).isEqualTo("CN=n2");
    assertThatThrownBy(() -> PemFiles.read(locked))
        .hasMessageContainingAll(key, "no password is set");
    assertThatThrownBy(() -> PemFiles.read(wrong))
        .hasMessageContainingAll(key, "password is wrong")
        .hasMessageNotContaining("hunter2");
    assertThat(wrong.toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesSavedOnWindows(Charset charset) throws IOException {
    String text =
        Files.readString(file("ca.crt"))
            + Files.readString(file("ec-sec1-aes.key"))
            + Files.readString(file("ec.crt"));
    Path pem =
        Files.writeString(folder.resolve("pem"), "\uFEFF" + text.replace("\n", " \r\n  "), charset);
    Path password = Files.writeString(folder.resolve("password"), "\uFEFFchangeit\r\n", charset);

    assertThat(subjectOf(new TlsFiles(pem, pem, pem).withPassword(TlsPassword.fromFile(password))))
        .isEqualTo("CN=n2");
  }

  @ParameterizedTest
  @CsvSource({"trust.p12, trustme", "ec.p12, changeit"})
  void trustsOnlyTheCaOfAKeyStore(String name, String password) throws IOException {
    TlsFiles stores =
        new TlsFiles(file("ec.p12"), file("ec.p12"), file(name))
            .withPassword(TlsPassword.of(PASSWORD))
            .withTrustedPassword(TlsPassword.of(password));

    assertThat(PemFiles.read(stores).authorities().getAcceptedIssuers())
        .extracting(ca -> ca.getSubjectX500Principal().getName())
        .containsExactly("CN=ca");
  }

  @ParameterizedTest
  @CsvSource({
    "ec-scrypt.key, ec.crt, other than PBKDF2",
    "ec.crt, ec.crt, no usable private key",
    "ec-sec1.key, ec-sec1.key, contains no certificate",
    "ed25519.key, rsa.crt, does not match the certificate"
  })
  void rejectionNamesFileAndCause(String key, String certificates, String cause) {
    assertThatThrownBy(
            () -> PemFiles.read(files(key, certificates).withPassword(TlsPassword.of(PASSWORD))))
        .hasMessageContainingAll(key, cause);
  }

  /** A reload must not accept a partially written file. */
  @ParameterizedTest
  @ValueSource(strings = {"ec-combined.pem", "ec-open.p12"})
  void truncatedFilesAreRejected(String name) throws IOException {
    byte[] whole = Files.readAllBytes(file(name));
    for (int length = 0; length < whole.length - 1; length += 29) {
      Path cut = Files.write(folder.resolve(name), Arrays.copyOf(whole, length));

      assertThatThrownBy(() -> PemFiles.read(new TlsFiles(cut, cut, file("ca.crt"))))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(name);
    }
  }

  private static String subjectOf(TlsFiles files) throws IOException {
    PemFiles read = PemFiles.read(files);
    read.requireTrusted(files);
    return read.chain().getFirst().getSubjectX500Principal().getName();
  }
}
