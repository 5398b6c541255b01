package io.leasehold.store.tls;

import static io.leasehold.store.TlsFixtures.files;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ChildJvm;
import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A runtime without the provider of elliptic curves. */
final class MissingCurvesIT {

  @Test
  void failureNamesTheProviderAndAnRsaKeyStillLoads(@TempDir Path directory) throws Exception {
    List<String> paths = new ArrayList<>();
    for (TlsFiles files :
        List.of(
            files("ec-key.der", "ec.crt"),
            files("ec-sec1.key", "ec.crt"),
            files("ec-open.p12", "ec-open.p12"),
            files("ed25519.key", "ed25519.crt"),
            files("rsa-pkcs1.key", "rsa.crt"))) {
      paths.add(files.key().toAbsolutePath().toString());
      paths.add(files.certificates().toAbsolutePath().toString());
    }

    List<String> results =
        new ChildJvm(directory)
            .run(MissingCurvesIT.class, paths.toArray(String[]::new))
            .lines()
            .filter(line -> line.startsWith("result: "))
            .toList();

    assertThat(results).hasSize(5).endsWith("result: CN=n1");
    assertThat(results.subList(0, 4))
        .allSatisfy(result -> assertThat(result).contains("enable the security provider SunEC"));
  }

  public static void main(String[] paths) {
    Security.removeProvider("SunEC");
    for (int i = 0; i < paths.length; i += 2) {
      Path certificates = Path.of(paths[i + 1]);
      try {
        System.out.println(
            "result: "
                + PemFiles.readOwn(new TlsFiles(Path.of(paths[i]), certificates, certificates)));
      } catch (IOException e) {
        System.out.println("result: " + e.getMessage());
      }
    }
  }
}
