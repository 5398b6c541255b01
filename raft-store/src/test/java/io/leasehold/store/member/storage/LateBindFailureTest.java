package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LateBindFailureTest {

  @Test
  void portThatIsTakenAfterTheCheckIsReportedAsInUse(@TempDir Path directory) throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Member self = new Member("n1", "127.0.0.1", other.getLocalPort());
      StoreConfig config = StoreConfig.of("dev", self.id(), List.of(self), directory);
      Server server = NettyServerBuilder.forAddress(other.getLocalSocketAddress()).build();
      IOException failure = catchIOException(server::start);
      server.shutdownNow();

      assertThat(StartFailures.explain(config, failure))
          .hasMessageContaining("cannot listen on 127.0.0.1 port " + self.port())
          .hasCauseInstanceOf(BindException.class);
    }
  }
}
