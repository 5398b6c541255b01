package io.leasehold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("NullAway") // Passes null to test validation.
final class LeaseSettingsTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final LeaseSettings BASE = LeaseSettings.of("printer", "a", TTL);

  @Test
  void defaultsRenewEveryThirdOfTheTtlAndMakeThreeAttempts() {
    assertThat(BASE)
        .isEqualTo(
            new LeaseSettings(
                "printer", "a", TTL, TTL.dividedBy(3), 3, Duration.ofMillis(100), false, ""));
  }

  @Test
  void changingOneSettingPreservesTheOthers() {
    LeaseSettings changed =
        BASE.withName("scanner")
            .withOwner("b")
            .withTtl(Duration.ofSeconds(30))
            .withRenewalInterval(Duration.ofSeconds(2))
            .withAcquireRetries(5)
            .withAcquireRetryDelay(Duration.ofMillis(7))
            .withReclaim(true);

    assertThat(changed)
        .isEqualTo(
            new LeaseSettings(
                "scanner",
                "b",
                Duration.ofSeconds(30),
                Duration.ofSeconds(2),
                5,
                Duration.ofMillis(7),
                true,
                ""));
    assertThat(BASE).isEqualTo(LeaseSettings.of("printer", "a", TTL));
  }

  @Test
  void changingTheTtlResetsTheRenewalIntervalToAThirdOfIt() {
    LeaseSettings changed =
        BASE.withRenewalInterval(Duration.ofSeconds(5)).withTtl(Duration.ofSeconds(3));

    assertThat(changed.renewalInterval()).isEqualTo(Duration.ofSeconds(1));
  }

  static Stream<Arguments> accepted() {
    return Stream.of(
        argumentSet("512 bytes of name", change(it -> it.withName("n".repeat(512)))),
        argumentSet("256 bytes of owner", change(it -> it.withOwner("o".repeat(256)))),
        argumentSet("ttl of 100 ms", change(it -> it.withTtl(Duration.ofMillis(100)))),
        argumentSet("ttl of 24 h", change(it -> it.withTtl(Duration.ofHours(24)))),
        argumentSet(
            "interval of 10 ms", change(it -> it.withRenewalInterval(Duration.ofMillis(10)))),
        argumentSet("interval of half", change(it -> it.withRenewalInterval(TTL.dividedBy(2)))),
        argumentSet("one attempt", change(it -> it.withAcquireRetries(1))),
        argumentSet("no delay", change(it -> it.withAcquireRetryDelay(Duration.ZERO))));
  }

  @ParameterizedTest
  @MethodSource("accepted")
  void settingAtItsLimitIsAccepted(UnaryOperator<LeaseSettings> change) {
    assertThat(change.apply(BASE)).isNotEqualTo(BASE);
  }

  static Stream<Arguments> rejected() {
    return Stream.of(
        rejection("name", "513 bytes", it -> it.withName("n".repeat(513))),
        rejection("owner", "257 bytes", it -> it.withOwner("o".repeat(257))),
        rejection("ttl", "99.999999 ms", it -> it.withTtl(Duration.ofMillis(100).minusNanos(1))),
        rejection("ttl", "over 24 h", it -> it.withTtl(Duration.ofHours(24).plusNanos(1))),
        rejection("ttl", "null", it -> it.withTtl(null)),
        rejection("ttl", "null in the factory method", _ -> LeaseSettings.of("printer", "a", null)),
        rejection("renewalInterval", "null", it -> it.withRenewalInterval(null)),
        rejection("renewalInterval", "zero", it -> it.withRenewalInterval(Duration.ZERO)),
        rejection("renewalInterval", "under 0", it -> it.withRenewalInterval(Duration.ofNanos(-1))),
        rejection(
            "renewalInterval",
            "over half",
            it -> it.withRenewalInterval(TTL.dividedBy(2).plusNanos(1))),
        rejection("acquireRetries", "zero", it -> it.withAcquireRetries(0)),
        rejection("acquireRetryDelay", "null", it -> it.withAcquireRetryDelay(null)),
        rejection("acquireRetryDelay", "below 0", it -> it.withAcquireRetryDelay(TTL.negated())));
  }

  @ParameterizedTest
  @MethodSource("rejected")
  void settingBeyondItsLimitIsRejected(String field, UnaryOperator<LeaseSettings> change) {
    assertThatThrownBy(() -> change.apply(BASE))
        .isInstanceOfSatisfying(
            InvalidLeaseArgumentException.class,
            rejection -> assertThat(rejection.field()).isEqualTo(field))
        .hasMessageStartingWith(field + " must");
  }

  @Test
  void messageHasFieldLimitAndValue() {
    assertThatThrownBy(() -> BASE.withTtl(Duration.ofMillis(99)))
        .hasMessage("ttl must be between 100 ms and 24 h: 99 ms");
    assertThatThrownBy(() -> BASE.withRenewalInterval(TTL))
        .hasMessage(
            "renewalInterval must be at least 10 ms and at most half the ttl of 10 s: 10 s");
    assertThatThrownBy(() -> BASE.withAcquireRetries(0))
        .hasMessage("acquireRetries must be at least 1: 0");
  }

  private static Arguments rejection(
      String field, String description, UnaryOperator<LeaseSettings> change) {
    return argumentSet(field + ": " + description, field, change);
  }

  private static UnaryOperator<LeaseSettings> change(UnaryOperator<LeaseSettings> change) {
    return change;
  }

  @Test
  void changingOtherSettingsKeepsTheLeaseValue() {
    Duration second = Duration.ofSeconds(1);
    LeaseSettings copy =
        LeaseSettings.of("printer", "a", second)
            .withValue("host:1")
            .withName("scanner")
            .withOwner("b")
            .withTtl(Duration.ofSeconds(9))
            .withRenewalInterval(second)
            .withAcquireRetries(2)
            .withAcquireRetryDelay(second)
            .withReclaim(true);

    assertThat(copy.value()).isEqualTo("host:1");
  }

  @Test
  void oversizedMalformedOrNullLeaseValueIsRejected() {
    LeaseSettings plain = LeaseSettings.of("printer", "a", Duration.ofSeconds(1));

    assertThatThrownBy(() -> plain.withValue("é".repeat(512) + "x"))
        .hasMessageContainingAll("value", "1024", "1025");
    assertThatThrownBy(() -> plain.withValue("\ud83d")).hasMessageContaining("unpaired surrogate");
    assertThatThrownBy(() -> plain.withValue(null)).hasMessageContaining("must not be null");
  }
}
