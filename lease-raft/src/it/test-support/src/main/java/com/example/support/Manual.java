package com.example.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the manual, from an example's directory. */
public final class Manual {

  private Manual() {}

  /** Returns a page's text. */
  public static String page(String name) throws IOException {
    return Files.readString(Path.of("../../../../docs", name));
  }

  /** Returns the page name of an example's README. */
  public static String readmeOf(String example) {
    return "../lease-raft/src/it/" + example + "/README.md";
  }

  /** Returns the first SQL block of a page that contains a text. */
  public static String sql(String page, String text) throws IOException {
    return block(page, "sql", text);
  }

  /** Returns the first properties block of a page that contains a text. */
  public static String properties(String page, String text) throws IOException {
    return block(page, "properties", text);
  }

  /** Returns the first Java block of a page that contains a text. */
  public static String java(String page, String text) throws IOException {
    return block(page, "java", text);
  }

  private static String block(String page, String language, String text) throws IOException {
    List<String> blocks =
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(page(page))
            .results()
            .map(block -> block.group(1))
            .filter(block -> block.contains(text))
            .toList();
    if (blocks.isEmpty()) {
      throw new AssertionError(page + " has no " + language + " block with " + text);
    }
    return blocks.get(0);
  }

  /** Returns PostgreSQL's fencing table, with its idle limit. */
  public static String fencingTable() throws IOException {
    return sql("fencing.md", "create trigger");
  }
}
