package io.leasehold.store;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.InputText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps DNS or URI subject alternative names (SANs) to member ids, for CAs that cannot issue {@code
 * leasehold:cluster/id} URIs. Immutable.
 *
 * <p>Every trusted certificate that matches a rule can take part in Raft, so a template must match
 * only names reserved for this cluster. A certificate that maps to several ids is rejected.
 *
 * <p>A certificate must not map to both a member and a client. Wildcard SANs and the common name
 * never match. In a DNS name, <code>{id}</code> matches within one label and yields a lower-case
 * id; other ids need their own rules. {@code leasehold:} URIs stay valid, so a running cluster can
 * roll out the mapping, and then replace the certificates.
 */
public final class TlsIdentity {

  private static final String DNS = "dns:";
  private static final String URI = "uri:";
  private static final String PLACEHOLDER = "{id}";
  private static final String ID = "[A-Za-z0-9._-]{1,64}";
  private static final String DNS_LABEL = "[a-z0-9_-]{1,63}";
  private static final Pattern EXPLICIT = Pattern.compile("(" + ID + ")\\h*=\\h*+(.*)");
  private static final Pattern NAME =
      Pattern.compile("dns:[a-z0-9._-]+|uri:[A-Za-z][A-Za-z0-9+.-]*:[!-~&&[^*{}]]+");

  private final List<Rule> rules;

  private TlsIdentity(List<Rule> rules) {
    this.rules = rules;
  }

  /**
   * Parses rules separated by commas or line breaks. A rule is a template, such as {@code
   * dns:{id}.shop.example} or {@code spiffe://example.org/shop/{id}}, or one member's name, such as
   * {@code n1=dns:alpha.example}. URIs of other schemes take the prefix {@code uri:}.
   *
   * <p>DNS names ignore case; in them the placeholder matches within one label and yields a
   * lower-case id.
   *
   * @throws IllegalArgumentException naming the malformed rule
   */
  public static TlsIdentity parse(String text) {
    List<Rule> rules =
        Stream.of(text.split("[,\\v]"))
            .map(InputText::strip)
            .filter(rule -> !rule.isEmpty())
            .map(TlsIdentity::parseRule)
            .toList();
    if (rules.isEmpty()) {
      throw malformed("is empty", text);
    }
    return new TlsIdentity(rules);
  }

  private static Rule parseRule(String text) {
    Matcher explicit = EXPLICIT.matcher(text);
    Rule rule =
        explicit.matches()
            ? new Rule(explicit.group(1), normalized(explicit.group(2)))
            : new Rule(null, normalized(text));
    if (!NAME.matcher(rule.name().replace(PLACEHOLDER, "id")).matches()) {
      throw malformed("needs a dns:, uri: or spiffe:// name without wildcards", text);
    }
    int placeholders = rule.name().split(Pattern.quote(PLACEHOLDER), -1).length - 1;
    if (placeholders != (rule.member() == null ? 1 : 0)) {
      throw malformed("must name the member exactly once", text);
    }
    return rule;
  }

  private static String normalized(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (lower.startsWith(DNS)) {
      return lower;
    }
    if (lower.startsWith(URI)) {
      return URI + name.substring(URI.length());
    }
    return name.startsWith("spiffe://") ? URI + name : name;
  }

  private static IllegalArgumentException malformed(String cause, String text) {
    return new IllegalArgumentException(
        "the TLS identity rule %s: %s; write dns:{id}.shop.example, spiffe://example.org/shop/{id} or n1=dns:alpha.example"
            .formatted(cause, Quoted.text(text)));
  }

  /**
   * Returns the member ids that a SAN maps to.
   *
   * @param alternativeName the SAN as OpenSSL prints it: {@code DNS:name} or {@code URI:uri}
   */
  public List<String> idsOf(String alternativeName) {
    String name = normalized(alternativeName);
    return rules.stream().flatMap(rule -> rule.idOf(name).stream()).distinct().toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TlsIdentity that && rules.equals(that.rules);
  }

  @Override
  public int hashCode() {
    return rules.hashCode();
  }

  /** Returns the rules as {@link #parse} reads them. */
  @Override
  public String toString() {
    return rules.stream()
        .map(rule -> rule.member() == null ? rule.name() : rule.member() + "=" + rule.name())
        .collect(Collectors.joining(","));
  }

  /** One member's name, or a template if {@code member} is null. */
  private record Rule(@Nullable String member, String name) {

    Optional<String> idOf(String candidate) {
      if (member != null) {
        return name.equals(candidate) ? Optional.of(member) : Optional.empty();
      }
      int start = name.indexOf(PLACEHOLDER);
      int end = candidate.length() - (name.length() - start - PLACEHOLDER.length());
      if (end <= start) {
        return Optional.empty();
      }
      return Optional.of(candidate.substring(start, end))
          .filter(id -> id.matches(name.startsWith(DNS) ? DNS_LABEL : ID))
          .filter(id -> name.replace(PLACEHOLDER, id).equals(candidate));
    }
  }
}
