package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.patches.replication.PeerTimers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Ties the timeout of a member's report to the distance that docs/limits.md supports. */
final class ReportTimeoutTest {

  private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../docs/limits.md");

  private static long documented(String regex) throws IOException {
    Matcher found = Pattern.compile(regex).matcher(Files.readString(PAGE));
    assertThat(found.find()).as("limits.md matches '%s'", regex).isTrue();
    return Long.parseLong(found.group(1));
  }

  private static Duration longestRoundTrip() throws IOException {
    return Duration.ofMillis(documented("round trips of up to (\\d+) ms"));
  }

  @Test
  void timersAdaptUpToTheDocumentedRoundTrip() throws IOException {
    PeerTimers timers = new PeerTimers();
    timers.record("n2", Duration.ofHours(1));

    assertThat(timers.roundTrip()).isEqualTo(longestRoundTrip());
  }

  @Test
  void reportFromTheLongestDistanceArrivesInTimeBesideAVanishedVoter() throws IOException {
    Duration roundTrip = longestRoundTrip();
    Duration requestOnANewTlsConnection = roundTrip.multipliedBy(4);
    Duration waitForTheVanishedVoter = roundTrip.multipliedBy(5);
    Duration checkOfTheOpenConnections = roundTrip.multipliedBy(3);

    assertThat(AdminProtocol.REPORT_TIMEOUT)
        .isGreaterThan(
            requestOnANewTlsConnection
                .plus(waitForTheVanishedVoter)
                .plus(checkOfTheOpenConnections));
  }

  @Test
  void pageStatesTheTimeout() throws IOException {
    assertThat(AdminProtocol.REPORT_TIMEOUT)
        .isEqualTo(Duration.ofSeconds(documented("waits up to (\\d+) s for each member")));
  }
}
