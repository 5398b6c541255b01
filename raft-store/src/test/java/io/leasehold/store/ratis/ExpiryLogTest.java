package io.leasehold.store.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Which expiries are news. */
final class ExpiryLogTest {

  private final VirtualTime time = new VirtualTime();
  private final ExpiryLog log = new ExpiryLog("n1", time);
  private final Logger logger = (Logger) LoggerFactory.getLogger(ExpiryLog.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void listen() {
    logged.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  @Test
  void whatExpiredWhileTheNodeWasAwayIsNotTold() {
    expire(4);
    log.beginAfter(() -> 5);
    expire(5);

    assertThat(logged.list).isEmpty();
  }

  @Test
  void aFollowerThatIsAlwaysAnEntryBehindTells() {
    log.beginAfter(() -> 5);
    log.beginAfter(() -> 7);
    expire(6);

    assertThat(logged.list).singleElement().asString().contains("lease 'job' of 'first' expired");
  }

  @Test
  void massExpiryLogsTenLinesAndACount() {
    log.beginAfter(() -> 0);
    LongStream.rangeClosed(1, 200).forEach(this::expire);

    time.advance(Duration.ofMinutes(1));
    log.applied(201, List.of());

    assertThat(logged.list).hasSize(11).last().asString().contains("190 more leases expired");
  }

  private void expire(long index) {
    Holder holder = new Holder(new SessionId(1, 1), "n2", "first");
    log.applied(index, List.of(new Event.Expired("job", holder, 1)));
  }
}
