package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Logging of an OutOfMemoryError while reading from a connection. */
final class OutOfMemoryLogTest {

  @AutoClose private final RecordedLog logged = RecordedLog.of(OutOfMemoryLog.class);
  private final VirtualTime time = new VirtualTime();
  private final OutOfMemoryLog log = new OutOfMemoryLog("n1", time);

  @Test
  void errorIsLoggedWithARemedyOncePerMinute() {
    OutOfMemoryError failure = new OutOfMemoryError("Cannot reserve 2097152 bytes");

    log.isOut(failure);
    time.advance(Duration.ofSeconds(59));
    log.isOut(failure);

    assertThat(logged.linesWith(""))
        .singleElement()
        .asString()
        .startsWith("ERROR node n1 is out of memory")
        .contains("(Cannot reserve 2097152 bytes)", "-XX:MaxDirectMemorySize");
    time.advance(Duration.ofSeconds(1));
    log.isOut(failure);
    assertThat(logged.messages()).hasSize(2);
  }

  @Test
  void connectionLogsTheErrorAndPropagatesIt() {
    FailureCounter counter = new FailureCounter();
    Connection connection =
        new Connection(
            new EmbeddedChannel(),
            new ConnectionLimits<>(new ConnectionLimits.Bounds(1, Duration.ZERO, 1, 1), time),
            new RefusalLog("n1", time));
    EmbeddedChannel channel = new EmbeddedChannel(new ConnectionTagger(connection, log), counter);

    channel.pipeline().fireExceptionCaught(new IllegalStateException("something else"));
    assertThat(logged.messages()).isEmpty();
    channel.pipeline().fireExceptionCaught(new OutOfMemoryError("Cannot reserve"));

    assertThat(logged.messages()).hasSize(1);
    assertThat(counter.failures).isEqualTo(2);
  }

  private static final class FailureCounter extends ChannelInboundHandlerAdapter {

    private int failures;

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      failures++;
    }
  }
}
