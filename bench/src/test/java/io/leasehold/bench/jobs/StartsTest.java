package io.leasehold.bench.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StartsTest {

  @Test
  void cleanRunHasTheDelayOfEachTicksLastStart() {
    Starts starts = ofTwoJobs("a,10,1,7", "b,10,2,3", "a,20,1,4", "b,20,2,5");

    assertThat(starts.lastDelay(10)).isEqualTo(7);
    assertThat(starts.lastDelay(20)).isEqualTo(5);
    assertThat(starts.missed(10) + starts.repeated() + starts.lostLeases()).isZero();
  }

  @Test
  void repeatedTickDoesNotHideAMissedOne() {
    Starts starts = ofTwoJobs("a,10,1,7", "a,10,1,8");

    assertThat(starts.repeated()).isOne();
    assertThat(starts.missed(10)).isOne();
    assertThat(starts.lastDelay(10)).isInfinite();
  }

  @Test
  void newTokenCountsAsALostLease() {
    assertThat(ofTwoJobs("a,10,1,0", "b,10,2,0", "a,20,3,0", "a,30,3,0").lostLeases()).isOne();
  }

  @Test
  void moveBeforeATickIsNoLaterLoss() {
    assertThat(ofTwoJobs("a,10,1,0", "a,20,3,0", "a,30,3,0").from(20).lostLeases()).isZero();
  }

  private static Starts ofTwoJobs(String... starts) {
    return new Starts(Stream.of(starts).map(Start::parse).toList(), 2);
  }
}
