package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages show this application's code. {@link FaultsIT} runs their SQL. */
final class PagesTest {

  @ParameterizedTest
  @CsvSource({
    "billing.md, Singleton billing, ShopApplication",
    "billing.md, class Invoices, Invoices",
    "outbox.md, Partitions mails, ShopApplication",
    "outbox.md, class Outbox, Outbox"
  })
  void pageHasTheCode(String page, String block, String type) throws IOException {
    assertThat(Files.readString(Path.of("src/main/java/com/example/shop", type + ".java")))
        .containsIgnoringWhitespaces(Manual.java(page, block));
  }
}
