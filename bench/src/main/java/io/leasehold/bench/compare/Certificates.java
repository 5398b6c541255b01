package io.leasehold.bench.compare;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A throwaway CA and one P-256 certificate per node, in the formats that the stores read. */
public record Certificates(Path folder) {

  /** The password of the key stores. */
  public static final String PASSWORD = "benchmark";

  /** A further host name for which the certificates are valid. */
  public static final String ALIAS = "members.test";

  private static final String REQUEST =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";

  /** Takes the keys and certificates that docs/deploy/secrets.sh has written into a directory. */
  public void copyFrom(Path secrets) throws IOException {
    for (String secret : List.of("leasehold-members", "leasehold-client")) {
      try (var files = Files.newDirectoryStream(secrets.resolve(secret), "*.{key,crt}")) {
        for (Path file : files) {
          Files.copy(file, folder.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  /** Writes ca.key and ca.crt. */
  public void createCa() {
    run(REQUEST + " -subj /CN=ca -keyout ca.key -out ca.crt");
  }

  /** Writes NAME.key, NAME.crt and NAME.p12, for loopback and the URI {@code PREFIX/NAME}. */
  public void issue(String name, String uriPrefix) {
    String sign =
        REQUEST
            + " -CA ca.crt -CAkey ca.key -subj /CN={} -keyout {}.key -out {}.crt"
            + " -addext basicConstraints=CA:FALSE"
            + " -addext subjectAltName=URI:"
            + uriPrefix
            + "/{},IP:127.0.0.1,DNS:localhost,DNS:"
            + ALIAS;
    String export = "openssl pkcs12 -export -inkey {}.key -in {}.crt -out {}.p12 -passout pass:";
    run(sign.replace("{}", name));
    run(export.replace("{}", name) + PASSWORD);
  }

  /** The CA's certificate, as PEM. */
  public Path ca() {
    return folder.resolve("ca.crt");
  }

  private void run(String command) {
    try {
      Program.of(List.of(command.split(" "))).in(folder).output();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
