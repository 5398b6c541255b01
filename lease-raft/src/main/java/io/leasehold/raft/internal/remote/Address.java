package io.leasehold.raft.internal.remote;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.InputText;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;
import org.jspecify.annotations.Nullable;

/** The address of a client port: a host name or IP address, and a port number. */
public record Address(String host, int port) {

  private static final Pattern SEPARATOR = Pattern.compile("[,;\\v\\h]");

  /**
   * Parses addresses separated by commas, semicolons or white space.
   *
   * @throws IllegalArgumentException if there is none, or naming the malformed one
   */
  public static List<Address> parseAll(String text) {
    List<Address> addresses =
        SEPARATOR
            .splitAsStream(text)
            .map(InputText::strip)
            .filter(entry -> !entry.isEmpty())
            .map(Address::parse)
            .distinct()
            .toList();
    if (addresses.isEmpty()) {
      throw malformed("the seed list is empty", text);
    }
    return addresses;
  }

  static Address parse(String text) {
    if (text.contains("=")) {
      throw malformed("a seed takes no member id", text);
    }
    HostAndPort address = InputText.address(text, 1, cause -> malformed("the seed " + cause, text));
    if (!address.getHost().matches(text.startsWith("[") ? "[\\w:.%-]+" : "[\\w.-]+")) {
      throw malformed("the seed is malformed", text);
    }
    return new Address(address.getHost(), address.getPort());
  }

  /**
   * Returns this port at an IP address, which is written as a name lookup would write it.
   *
   * @throws IllegalArgumentException unless the address has 4 or 16 bytes
   */
  Address at(byte[] ip) {
    if (ip.length != 4 && ip.length != 16) {
      throw new IllegalArgumentException("an IP address has 4 or 16 bytes, not " + ip.length);
    }
    boolean v4 = ip.length == 4;
    StringJoiner text = new StringJoiner(v4 ? "." : ":");
    for (ByteBuffer bytes = ByteBuffer.wrap(ip); bytes.hasRemaining(); ) {
      text.add(v4 ? Integer.toString(bytes.get() & 0xff) : Integer.toHexString(bytes.getChar()));
    }
    return new Address(text.toString(), port);
  }

  private static IllegalArgumentException malformed(String cause, String text) {
    return new IllegalArgumentException(
        "%s: '%s'; write a member's client port as host:port, and IPv6 as [address]:port"
            .formatted(cause, Quoted.line(text)));
  }

  @Override
  public String toString() {
    return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
  }

  /**
   * Implemented explicitly, like {@link #hashCode}, because linking a record's generated methods
   * slows the start of each CLI command.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Address that && host.equals(that.host) && port == that.port;
  }

  @Override
  public int hashCode() {
    return 31 * host.hashCode() + port;
  }
}
