package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.InputText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The notation of {@code client-prefixes}: {@code billing=billing/, billing=shared/, audit=*}. */
final class PrefixRules {

  /**
   * Characters that must be percent-encoded. Unencoded, they are more likely a wrong separator, a
   * wildcard, a quote or an unresolved placeholder than part of a name. A typographic quote within
   * a prefix is an apostrophe.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          "[\\h\\v=;|*\"'$\\[\\]{}]|%(?!\\p{XDigit}{2})"
              + "|^[\\p{Pi}\\p{Pf}\\u201A\\u201E]|[\\p{Pi}\\p{Pf}]$");

  private PrefixRules() {}

  static Map<String, Set<String>> parse(String text) {
    Map<String, Set<String>> prefixes = new HashMap<>();
    for (String rule : text.split("[,\\r\\n]", -1)) {
      if (InputText.strip(rule).isEmpty()) {
        continue;
      }
      String[] sides = rule.split("=", 2);
      if (sides.length < 2 || InputText.strip(sides[1]).isEmpty()) {
        throw new IllegalArgumentException(
            "the rule %s lacks an identity or a prefix; write ID=PREFIX for each prefix, or ID=* for all names"
                .formatted(Quoted.text(rule)));
      }
      prefixes
          .computeIfAbsent(InputText.strip(sides[0]), _ -> new HashSet<>())
          .add(decode(InputText.strip(sides[1])));
    }
    return prefixes;
  }

  private static String decode(String prefix) {
    if (prefix.equals("*")) {
      return "";
    }
    Matcher reserved = RESERVED.matcher(prefix);
    if (reserved.find()) {
      throw new IllegalArgumentException(
          "the prefix %s contains %s; separate rules with commas and use no quotes or wildcards, or write %s if the names contain it"
              .formatted(
                  Quoted.text(prefix),
                  Quoted.text(reserved.group()),
                  HexFormat.of()
                      .withPrefix("%")
                      .withUpperCase()
                      .formatHex(reserved.group().getBytes(StandardCharsets.UTF_8))));
    }
    String decoded = URLDecoder.decode(prefix.replace("+", "%2B"), StandardCharsets.UTF_8);
    if (decoded.contains("\uFFFD")) {
      throw new IllegalArgumentException(
          "the prefix %s is not UTF-8; write a percent sign as %%25"
              .formatted(Quoted.text(prefix)));
    }
    return decoded;
  }
}
