package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logging of expired leases. */
final class ExpiryLogTest {

  private final VirtualTime time = new VirtualTime();
  private final ExpiryLog log = new ExpiryLog("n1", time);

  @AutoClose
  private final RecordedLog logged = RecordedLog.of("io.leasehold.store.replica.ExpiryLog");

  @Test
  void expiriesReplayedDuringCatchUpAreNotLogged() {
    expire(4);
    log.beginAfter(() -> 5);
    expire(5);

    assertThat(logged.messages()).isEmpty();
  }

  @Test
  void followerThatAlwaysLagsByOneEntryStillLogsExpiries() {
    log.beginAfter(() -> 5);
    log.beginAfter(() -> 7);
    expire(6);

    assertThat(logged.onlyMessage())
        .endsWith(
            "lease 'job' of 'first', acquired through n2, expired and may be granted to others");
  }

  @Test
  void massExpiryLogsTenLinesAndACount() {
    log.beginAfter(() -> 0);
    LongStream.rangeClosed(1, 200).forEach(this::expire);

    time.advance(Duration.ofMinutes(1));
    log.applied(201, List.of());

    assertThat(logged.messages()).hasSize(11).last().asString().contains("190 more leases expired");
  }

  @ParameterizedTest
  @CsvSource({"job/tick/7, a#tick/0123456789abcdef", "report, a/shedlock-7/0123456789abcdef"})
  void healthyJobIsNotLoggedAndHidesNoExpiry(String name, String owner) {
    log.beginAfter(() -> 0);
    LongStream.rangeClosed(1, 20).forEach(index -> expire(index, name, owner));
    expire(21);
    time.advance(Duration.ofMinutes(1));
    log.applied(22, List.of());

    assertThat(logged.onlyMessage()).contains("lease 'job' of 'first'");
  }

  @ParameterizedTest
  @CsvSource({"job/tick/7, a", "job, a#ticket", "job, a/shedlock-7", "job, a/0123456789abcdef"})
  void leaseThatOnlyResemblesAClaimOrLockIsLogged(String name, String owner) {
    log.beginAfter(() -> 0);
    expire(1, name, owner);

    assertThat(logged.onlyMessage()).contains(name, owner);
  }

  @Test
  void invisibleCharactersOfTheNameAndOwnerAreEscaped() {
    log.beginAfter(() -> 0);
    expire(1, "a\u202eb", "c\u2028d");

    assertThat(logged.onlyMessage()).contains("lease 'a\\u202eb' of 'c\\u2028d'");
  }

  private void expire(long index) {
    expire(index, "job", "first");
  }

  private void expire(long index, String name, String owner) {
    Holder holder = new Holder(new SessionId(1, 1), "n2", owner);
    log.applied(index, List.of(new Event.Expired(name, holder, 1)));
  }
}
