package io.leasehold.store.member.connections;

import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.tls.AddressBook;
import io.leasehold.store.tls.HandshakeThreads;
import io.leasehold.store.tls.MemberTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** A client port of the cluster "test" without services, whose handshake thread can be paused. */
public final class PausablePort implements AutoCloseable {

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
  private final Semaphore resumed = new Semaphore(0);
  private final AtomicLong nanos = new AtomicLong();
  private final RefusalLog refusals = RefusalLog.forClients("n1", nanos::get);
  private final HandshakeAdmission admission =
      new HandshakeAdmission(new HandshakeThreads(pool), 1, nanos::get);
  private final MemberTls tls;
  private final Server server;

  public PausablePort(TlsFiles files, Path directory) throws IOException {
    List<Member> members = List.of(new Member("n1", "127.0.0.1", 1));
    StoreConfig config = StoreConfig.of("test", "n1", members, directory).withTls(files);
    tls =
        MemberTls.open(
            config,
            files,
            new AddressBook(() -> members),
            refusals::serverRejected,
            nanos::get,
            Clock.systemUTC());
    server =
        ConnectionFilter.forClients("n1", Optional.of(tls), 1_000, admission, refusals, nanos::get)
            .applyTo(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)))
            .build()
            .start();
  }

  public int port() {
    return server.getPort();
  }

  public void pause() {
    pool.execute(resumed::acquireUninterruptibly);
  }

  public void resumeAfter(Duration virtual) {
    nanos.addAndGet(virtual.toNanos());
    resumed.release();
  }

  public int waiting() {
    return admission.waiting();
  }

  public long rejected(PeerRefusal kind) {
    return refusals.count(kind);
  }

  @Override
  public void close() {
    resumed.release();
    server.shutdownNow();
    pool.shutdown();
    tls.close();
  }
}
