package io.leasehold.store.config;

import io.leasehold.store.Member;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.jspecify.annotations.NullMarked;

/**
 * The hosts that are loopback as written: {@code localhost} and the loopback IP addresses. No name
 * is resolved, because a production host can resolve its own name to loopback, as Debian does.
 */
@NullMarked
final class LoopbackHosts {

  private LoopbackHosts() {}

  static boolean includeAll(List<Member> members) {
    return members.stream().map(Member::host).allMatch(LoopbackHosts::include);
  }

  private static boolean include(String host) {
    // A scope would make the parser look for a network interface.
    String unscoped = host.replaceFirst("%.*", "");
    return host.matches("(?i)localhost[.]?")
        || (InetAddresses.isInetAddress(unscoped)
            && InetAddresses.forString(unscoped).isLoopbackAddress());
  }
}
