package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RemoteLeasesConfigTest {

  @Test
  void acceptsTheUsualFormsOfASeedList() {
    assertThat(
            RemoteLeasesConfig.of(
                    "shop", "\uFEFF a:1, shop_app.local.:2;[::1]:3\r\n10.0.0.1:4 a:1,")
                .seeds())
        .containsExactly("a:1", "shop_app.local.:2", "[::1]:3", "10.0.0.1:4");
  }

  @ParameterizedTest
  @CsvSource({
    "' , ',is empty",
    "a,no port",
    "[::1],no port",
    "::1:7,malformed",
    "a:0,1 to 65535",
    "a:65536,1 to 65535",
    "http://a:1,URL scheme",
    "n1=a:1,member id"
  })
  void explainsAMalformedSeed(String seeds, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RemoteLeasesConfig.of("shop", seeds))
        .withMessageContainingAll(cause, seeds, "host:port");
  }

  @Test
  void validatesNamesAndLimits() {
    RemoteLeasesConfig config = RemoteLeasesConfig.of("shop", "a:1");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RemoteLeasesConfig.of("a:1", "shop"))
        .withMessageStartingWith("cluster");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> config.withName("a/b"))
        .withMessageStartingWith("name");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> config.withMargin(0))
        .withMessageStartingWith("margin");
  }

  @Test
  void printsItsValuesButNoPassword() {
    Path file = Path.of("app.p12");
    TlsFiles tls = new TlsFiles(file, file, file).withPassword(TlsPassword.of("secret"));

    assertThat(RemoteLeasesConfig.of("shop", "a:1").withTls(tls).toString())
        .contains("cluster=shop", "a:1", "app.p12", "requestTimeout=PT5S")
        .doesNotContain("secret");
  }
}
