package io.leasehold.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The SQL and settings of docs/fencing.md. */
public final class FencingPage {

  private FencingPage() {}

  /** Returns the text, which the page must contain. */
  static String documented(String text) throws IOException {
    assertThat(read()).containsIgnoringWhitespaces(text);
    return text;
  }

  /** Returns the statements that add the idle limit to PostgreSQL's table. */
  public static String postgresTrigger() throws IOException {
    String page = read();
    int start = page.indexOf(documented("create function limit_idle"));
    return page.substring(start, page.indexOf("```", start));
  }

  private static String read() throws IOException {
    return Files.readString(Path.of("../docs/fencing.md"));
  }
}
