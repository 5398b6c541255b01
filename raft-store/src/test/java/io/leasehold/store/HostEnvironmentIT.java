package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.internal.platform.OperatingSystem;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A cluster works whatever it inherits from the JVM. Each test combines many settings. */
@EnabledOnOs(OS.LINUX)
final class HostEnvironmentIT {

  @TempDir Path root;

  @Test
  void clusterWorksWithArabicLocaleUnderscoreHostsTlsProxiesAndSpecialCharactersInPaths()
      throws Exception {
    TestCertificates certificates = new TestCertificates(root).authority("ca");
    for (String id : List.of("n1", "n2", "n3")) {
      certificates.node(id, "ca");
    }
    Path invalid = Files.writeString(root.resolve("invalid.jks"), "not a key store");
    try (var proxy = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
      int port = proxy.socket().getLocalPort();
      new ChildJvm(root)
          .hosts("127.0.0.1 localhost app.1.7f3a shop_app_2 Shop_App_3")
          .properties("user.language=ar", "user.country=EG", "file.encoding=US-ASCII")
          .properties("https.proxyHost=127.0.0.1", "https.proxyPort=" + port, "http.nonProxyHosts=")
          .properties("socksProxyHost=127.0.0.1", "socksProxyPort=" + port, "socksNonProxyHosts=")
          .environment("GRPC_PROXY_EXP", "127.0.0.1:" + port)
          .properties("javax.net.ssl.keyStore=" + invalid, "javax.net.ssl.trustStore=" + invalid)
          .properties("jdk.tls.client.protocols=TLSv1.2", "jdk.tls.server.protocols=TLSv1.2")
          .properties("java.net.preferIPv4Stack=true", "x=substituted")
          .run(WithTls.class);

      proxy.configureBlocking(false);
      assertThat(proxy.accept()).as("a connection to the proxy").isNull();
    }
  }

  @Test
  void memberOnWindowsDoesNotStartWithAPeerBeyondLoopback() throws Exception {
    // The peer's name does not resolve, so nothing can be sent to it.
    new ChildJvm(root).hosts("127.0.0.1 localhost").run(OnWindows.class);

    assertThat(root.resolve("data")).doesNotExist();
  }

  static final class OnWindows {
    public static void main(String[] args) {
      // The JDK itself needs the real name.
      String real = System.setProperty("os.name", "Windows 11");
      assertThat(OperatingSystem.current()).isEqualTo(OperatingSystem.WINDOWS);
      System.setProperty("os.name", real);
      List<Member> members = List.of(FreeMembers.named("n1"), new Member("n2", "peer", 7101));
      StoreConfig config =
          StoreConfig.of("c", "n1", members, Path.of("data")).withInsecureNetwork();

      assertStartFails(() -> StoreNode.start(config).close(), "n2 at peer:7101", "Linux", "WSL");
    }
  }

  static final class WithTls {
    public static void main(String[] args) throws Exception {
      Path odd = Path.of("a b, #%d%20${x}:;=?*\\'é日本😀").toAbsolutePath();
      // A member does not create a directory whose path seems to have a variable.
      for (String name : List.of("n1", "n2", "n3", "new")) {
        Files.createDirectories(odd.resolve(name));
      }
      new ClusterLifecycle(
              odd,
              ClusterLifecycle.membersOn("app.1.7f3a", "shop_app_2", "Shop_App_3"),
              config -> config.withTls(files(config.nodeId())))
          .run();

      var ipv6 = StoreConfig.of("c", "n1", Member.parseAll("n1=[::1]:7101"), Path.of("ipv6"));
      assertThatThrownBy(() -> StoreNode.start(ipv6)).hasMessageContaining("preferIPv4Stack");
    }

    private static TlsFiles files(String id) {
      return new TlsFiles(Path.of(id + "-ca.key"), Path.of(id + "-ca.crt"), Path.of("ca.crt"));
    }
  }

  @Test
  void clusterWorksWithTurkishLocaleForeignClassLoaderNoTempDirectoryAndRelativeSymlinks()
      throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Files.createSymbolicLink(root.resolve("LINK"), data);
    Files.createSymbolicLink(data.resolve("n3"), Files.createDirectory(root.resolve("volume")));

    new ChildJvm(root)
        .hosts("127.0.0.1 localhost INVOICES dns shop_app_3")
        .properties("user.language=tr", "user.country=TR", "file.encoding=ISO-8859-9")
        .properties("line.separator=\r\n", "java.net.preferIPv6Addresses=true")
        .properties("java.io.tmpdir=" + root.resolve("missing"))
        .environment("LANGUAGE", "de")
        .run(InPlaintext.class);

    assertThat(root.resolve("volume/node.properties")).exists();
  }

  static final class InPlaintext extends ProxySelector {
    private final List<URI> consulted = new CopyOnWriteArrayList<>();

    public static void main(String[] args) throws Exception {
      InPlaintext selector = new InPlaintext();
      ProxySelector.setDefault(selector);
      Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());

      new ClusterLifecycle(
              Path.of("./LINK"),
              ClusterLifecycle.membersOn("INVOICES", "dns", "shop_app_3"),
              config -> config)
          .run();

      assertThat(selector.consulted).isEmpty();
      assertThat(Thread.currentThread().getContextClassLoader())
          .isSameAs(ClassLoader.getPlatformClassLoader());
    }

    @Override
    public List<Proxy> select(URI uri) {
      consulted.add(uri);
      return List.of(Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException e) {}
  }
}
