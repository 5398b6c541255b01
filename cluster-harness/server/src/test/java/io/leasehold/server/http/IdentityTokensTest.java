package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IdentityTokensTest {

  private static final String OLD = "secret-0123456789==";
  private static final String NEW = "secret-9876543210";
  private static final String SHARED = "secret-for-everything";

  private String text = "billing=" + OLD;

  @Test
  void tokenCanBeRotatedAndWithdrawn() throws IOException {
    IdentityTokens tokens = load();
    text = "# Rotating\r\n\r\n billing = %s \r\nbilling=%s\r\n".formatted(OLD, NEW);
    tokens.reload();
    assertThat(tokens.identityOf(OLD)).contains("billing");
    assertThat(tokens.identityOf(NEW)).contains("billing");

    text = "# None";
    tokens.reload();
    assertThat(tokens.identityOf(OLD)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', is empty",
    NEW + ", line 1 must be IDENTITY=TOKEN",
    "a/b=" + NEW + ", must be IDENTITY=TOKEN",
    "client=" + NEW + ", other than 'client'",
    NEW + "=billing, 16 to 512",
    "a=\"" + NEW + "\", without quotes",
    "a=" + NEW + "|b=" + NEW + ", line 2 has the token of another identity",
    "a=" + SHARED + ", --http-token-file"
  })
  void malformedFileChangesNothingAndRevealsNoToken(String lines, String cause) throws IOException {
    IdentityTokens tokens = load();
    text = lines.replace('|', '\n');
    tokens.reload();

    assertThat(tokens.warning().orElseThrow()).contains(cause).doesNotContain("secret");
    assertThat(tokens.identityOf(OLD)).contains("billing");

    text = "a=" + NEW;
    tokens.reload();
    assertThat(tokens.warning()).isEmpty();
  }

  private IdentityTokens load() throws IOException {
    return new IdentityTokens(Path.of("identities"), _ -> text, Optional.of(SHARED));
  }
}
