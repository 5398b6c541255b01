package io.leasehold.store.member.patches;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.store.Member;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;

/**
 * Lets gRPC connect to resolvable hosts that {@link URI} rejects, such as {@code shop_app_2} or
 * {@code app.1.7f3a}. It also lets a target fix the host's IP address, while TLS still checks the
 * name. All other targets go to gRPC's own resolver.
 *
 * <p>Ratis has no hook for its channels, so this provider is registered in the gRPC copy that Ratis
 * relocates. The application's gRPC is unaffected.
 */
public final class HostResolverProvider extends NameResolverProvider {

  private static final String IP_QUERY = "leasehold-ip=";

  private static final HostResolverProvider INSTANCE = new HostResolverProvider();

  private final DnsNameResolverProvider standard = new DnsNameResolverProvider();

  private HostResolverProvider() {}

  /** Registers the provider; idempotent. */
  public static void register() {
    NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
  }

  /** Returns why gRPC cannot connect to a member even with this provider; empty if it can. */
  public static Optional<String> problem(Member member) {
    return member.host().equalsIgnoreCase("unix")
        ? Optional.of(
            "gRPC reads the address of member %s as a Unix domain socket: use the host's qualified name or its IP address"
                .formatted(member.text()))
        : Optional.empty();
  }

  /**
   * Returns the gRPC target for a member.
   *
   * @param ip the address to use instead of a name lookup
   */
  public static String target(Member member, Optional<InetAddress> ip) {
    return ip.map(fixed ->
            "dns:///%s?%s%s"
                .formatted(
                    URLEncoder.encode(member.address(), UTF_8),
                    IP_QUERY,
                    HexFormat.of().formatHex(fixed.getAddress())))
        .orElseGet(member::address);
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    // A host named "dns" is parsed as the scheme of an opaque URI.
    String address = target.isOpaque() ? target.toString() : target.getPath().replaceFirst("/", "");
    Optional<byte[]> ip =
        Optional.ofNullable(target.getQuery())
            .filter(query -> query.startsWith(IP_QUERY))
            .map(query -> HexFormat.of().parseHex(query.substring(IP_QUERY.length())));
    return ip.isEmpty() && !target.isOpaque() && hasUriHost(address)
        ? standard.newNameResolver(target, args)
        : new HostResolver(HostAndPort.fromString(address), ip, args);
  }

  private static boolean hasUriHost(String address) {
    try {
      return new URI("//" + address).getHost() != null;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  @Override
  public String getDefaultScheme() {
    return standard.getDefaultScheme();
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return standard.priority() + 1;
  }
}
