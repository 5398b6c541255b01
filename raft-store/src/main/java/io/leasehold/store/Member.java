package io.leasehold.store;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.InputText;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;

/**
 * A cluster member's id and advertised address.
 *
 * @param id the permanent id, unique in the cluster: 1 to 64 letters, digits, dots, underscores or
 *     hyphens
 * @param host the host name or address that peers connect to; resolved for each connection
 * @param port 1 to 65535
 */
public record Member(String id, String host, int port) {

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  /** A comma, a semicolon, a line break, or a space after a port. */
  private static final Pattern SEPARATOR = Pattern.compile("[,;\\v]|\\h(?<=:\\d{1,5}\\h)");

  /**
   * @throws IllegalArgumentException if the id, host or port is invalid
   */
  public Member {
    if (id == null || !ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "member id must be 1 to 64 letters, digits, dots, underscores or hyphens: "
              + Quoted.line(String.valueOf(id)));
    }
    if (host == null || host.isBlank()) {
      throw new IllegalArgumentException("member " + id + " needs a host");
    }
    if (host.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.isWhitespace(c))) {
      throw new IllegalArgumentException(
          "the host of member " + id + " must have no spaces: " + Quoted.text(host));
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port of member " + id + " must be 1 to 65535: " + port);
    }
  }

  /**
   * Parses a member list: {@code n1=host:port,n2=host:port}, with IPv6 addresses in brackets.
   * Commas, semicolons, line breaks or spaces separate members. Empty entries, spaces around {@code
   * =} and a byte order mark are ignored.
   *
   * @throws IllegalArgumentException if the list is empty, or naming the malformed entry
   */
  public static List<Member> parseAll(String text) {
    List<Member> members =
        SEPARATOR
            .splitAsStream(text)
            .map(InputText::strip)
            .filter(entry -> !entry.isEmpty())
            .map(Member::parse)
            .toList();
    if (members.isEmpty()) {
      throw malformed("the member list is empty", text);
    }
    return members;
  }

  /**
   * Parses {@code id=host:port}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Member parse(String text) {
    String[] sides = text.split("=", 2);
    // The id is not derived from the address or the list position, because both can change.
    if (sides.length < 2 || sides[0].isEmpty()) {
      throw malformed(
          text.contains("://")
              ? "a member needs an id, and an address without a URL scheme"
              : "the member has no id",
          text);
    }
    HostAndPort address =
        InputText.address(
            InputText.strip(sides[1]), 1, cause -> malformed("the member address " + cause, text));
    return new Member(InputText.strip(sides[0]), address.getHost(), address.getPort());
  }

  private static IllegalArgumentException malformed(String cause, String text) {
    return new IllegalArgumentException(
        "%s: '%s'; a member is written id=host:port, and IPv6 as id=[address]:port"
            .formatted(cause, Quoted.line(text)));
  }

  /**
   * Creates a member from an id and an address.
   *
   * @param address {@code host:port}
   * @throws IllegalArgumentException if either is malformed
   */
  public static Member at(String id, String address) {
    return parse(id + "=" + address);
  }

  /** Formats this member for {@link #parse}. */
  public String text() {
    return id + "=" + address();
  }

  /** Formats members for {@link #parseAll}. */
  public static String textOf(Collection<Member> members) {
    return members.stream().map(Member::text).collect(Collectors.joining(","));
  }

  /** Returns {@code host:port}. */
  public String address() {
    return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
  }
}
