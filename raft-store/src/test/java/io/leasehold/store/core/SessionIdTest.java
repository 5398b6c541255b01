package io.leasehold.store.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SessionIdTest {

  @Test
  void equalityNeedsBothHalves() {
    assertThat(new SessionId(1, 2))
        .isEqualTo(new SessionId(1, 2))
        .hasSameHashCodeAs(new SessionId(1, 2))
        .isNotEqualTo(new SessionId(1, 3))
        .isNotEqualTo(new SessionId(3, 2));
  }

  @Test
  void originsAreEqualOnlyWithTheSameSessionAndSequence() {
    Batch.Origin origin = new Batch.Origin(new SessionId(1, 2), 3);

    assertThat(origin)
        .isEqualTo(new Batch.Origin(new SessionId(1, 2), 3))
        .hasSameHashCodeAs(new Batch.Origin(new SessionId(1, 2), 3))
        .isNotEqualTo(new Batch.Origin(new SessionId(1, 2), 4))
        .isNotEqualTo(new Batch.Origin(new SessionId(1, 5), 3))
        .isNotEqualTo(origin.session());
  }
}
