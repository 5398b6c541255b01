package io.leasehold.bench.release;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the text between {@code <!-- results: VIEW -->} and {@code <!-- end -->} in a page. */
final class Pages {

  /** Relative to the repository's root. */
  static final List<String> ALL =
      List.of("README.md", "docs/benchmarks.md", "docs/internals/measuring.md");

  static final Pattern BLOCK = Pattern.compile("(?s)(<!-- results: ([^\\n>]+) -->).*?<!-- end -->");

  private Pages() {}

  /** Text of several lines stands apart from the comments, so that it is rendered as Markdown. */
  static String fill(String page, UnaryOperator<String> views) {
    return BLOCK
        .matcher(page)
        .replaceAll(block -> {
          String text = views.apply(block.group(2));
          return Matcher.quoteReplacement(
              block.group(1)
                  + (text.contains("\n") ? "\n\n" + text + "\n" : text)
                  + "<!-- end -->");
        });
  }
}
