package io.leasehold.bench.compare.peers;

import io.leasehold.bench.compare.Certificates;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Endpoint;
import io.leasehold.bench.compare.Scenario;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.compare.Store;
import io.leasehold.bench.peers.JGroupsContender;
import io.leasehold.bench.peers.JGroupsMember;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jgroups.protocols.TCP;
import org.jgroups.util.DefaultSocketFactory;

/** Three embedded jgroups-raft members with synced logs. */
public final class JGroupsRaft implements Store {

  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

  @Override
  public String name() {
    return "jgroups";
  }

  @Override
  public boolean supports(Scenario scenario) {
    return !scenario.isRemote();
  }

  @Override
  public boolean isEmbedded() {
    return true;
  }

  @Override
  public Endpoint open(Site site) {
    JGroupsMember member = join(site);
    return new Endpoint() {
      @Override
      public Contender contender(int connection, String lease, String owner) {
        return new JGroupsContender(member.replica(), lease, owner);
      }

      @Override
      public Optional<Integer> leader() {
        return Optional.of(NAMES.indexOf(String.valueOf(member.replica().leader())))
            .filter(node -> node >= 0 && member.channel().getView().size() == Site.NODES);
      }
    };
  }

  /** Joins in order: members that start together form separate groups, which are slow to merge. */
  private static JGroupsMember join(Site site) {
    if (site.worker() > 0) {
      Path previous = site.folder().resolve("joined" + (site.worker() - 1));
      Patience.until(
          "the previous member", START_TIMEOUT, () -> Optional.of(previous).filter(Files::exists));
    }
    JGroupsMember member =
        JGroupsMember.start(
            site.worker(), site.folder(), site.ports(), tcp -> configure(tcp, site));
    try {
      Files.createFile(site.folder().resolve("joined" + site.worker()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return member;
  }

  private static void configure(TCP tcp, Site site) {
    // The other stores disable Nagle's algorithm by default.
    tcp.tcpNodelay(true);
    if (site.tls()) {
      DefaultSocketFactory sockets =
          new DefaultSocketFactory(context(site.certificates(), site.worker()));
      sockets.setServerSocketConfigurator(
          socket -> ((SSLServerSocket) socket).setNeedClientAuth(true));
      tcp.setSocketFactory(sockets);
    }
  }

  private static SSLContext context(Certificates files, int node) {
    char[] password = Certificates.PASSWORD.toCharArray();
    try (InputStream ca = Files.newInputStream(files.ca())) {
      KeyStore store = KeyStore.getInstance(files.keyStore(node).toFile(), password);
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, password);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot load the certificates in " + files.folder(), e);
    }
  }
}
