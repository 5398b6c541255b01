package io.leasehold.store.guard;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What is said when there is no memory to read a connection. */
final class OutOfMemoryLogTest {

  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final VirtualTime time = new VirtualTime();
  private final OutOfMemoryLog news = new OutOfMemoryLog("n1", time);

  @BeforeEach
  void listen() {
    logged.start();
    ((Logger) LoggerFactory.getLogger(OutOfMemoryLog.class)).addAppender(logged);
  }

  @AfterEach
  void stop() {
    ((Logger) LoggerFactory.getLogger(OutOfMemoryLog.class)).detachAppender(logged);
  }

  @Test
  void itIsSaidWhatItMeansAndOnceInAMinute() {
    OutOfMemoryError failure = new OutOfMemoryError("Cannot reserve 2097152 bytes");

    news.isOut(failure);
    time.advance(Duration.ofSeconds(59));
    news.isOut(failure);

    assertThat(logged.list)
        .singleElement()
        .satisfies(
            line -> {
              assertThat(line.getLevel()).isEqualTo(Level.ERROR);
              assertThat(line.getFormattedMessage())
                  .startsWith("node n1 is out of memory")
                  .contains("(Cannot reserve 2097152 bytes)", "-XX:MaxDirectMemorySize");
            });
    time.advance(Duration.ofSeconds(1));
    news.isOut(failure);
    assertThat(logged.list).hasSize(2);
  }

  @Test
  void aConnectionTellsAndGoesOnToBeClosed() {
    Swallowed swallowed = new Swallowed();
    Connection connection =
        new Connection(
            new EmbeddedChannel(),
            new ConnectionLimits<>(new ConnectionLimits.Bounds(1, Duration.ZERO, 1, 1), time),
            new RefusalLog("n1", time));
    EmbeddedChannel channel =
        new EmbeddedChannel(new ConnectionTagger(connection, news), swallowed);

    channel.pipeline().fireExceptionCaught(new IllegalStateException("something else"));
    assertThat(logged.list).isEmpty();
    channel.pipeline().fireExceptionCaught(new OutOfMemoryError("Cannot reserve"));

    assertThat(logged.list).hasSize(1);
    assertThat(swallowed.failures).isEqualTo(2);
  }

  private static final class Swallowed extends ChannelInboundHandlerAdapter {

    private int failures;

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      failures++;
    }
  }
}
