package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for validating input before any request is sent. */
@SuppressWarnings("NullAway") // Passes null to test validation.
public interface InputRules {

  Scene scene();

  private static void assertRejected(String field, String description, ThrowingCallable call) {
    assertThatThrownBy(call)
        .as(description)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(field);
  }

  private static void assertAllRejected(
      String field, LeaseSettings base, Map<String, UnaryOperator<LeaseSettings>> rows) {
    rows.forEach((description, change) -> {
      ThrowingCallable call = () -> change.apply(base);
      assertRejected(field, description, call);
      assertThatThrownBy(call)
          .asInstanceOf(
              org.assertj.core.api.InstanceOfAssertFactories.type(
                  InvalidLeaseArgumentException.class))
          .extracting(InvalidLeaseArgumentException::field)
          .isEqualTo(field);
    });
  }

  /** cases.md, 91, 92, 94: the values include those just beyond each limit. */
  @Test
  @DisplayName("R87 Settings beyond a limit are rejected with the field's name")
  default void badSettingsAreRefused() {
    LeaseSettings base = LeaseSettings.of("printer", "a", Duration.ofSeconds(10));

    assertAllRejected(
        "name",
        base,
        Map.of(
            "null", settings -> settings.withName(null),
            "empty", settings -> settings.withName(""),
            "blank", settings -> settings.withName(" \t "),
            "a control character", settings -> settings.withName("a\u0000b"),
            "a newline", settings -> settings.withName("printer\n"),
            "an unpaired surrogate", settings -> settings.withName("a\ud83d"),
            "513 bytes", settings -> settings.withName("n".repeat(513)),
            "513 bytes in 257 characters", settings -> settings.withName("é".repeat(256) + "n")));
    assertAllRejected(
        "owner",
        base,
        Map.of(
            "null", settings -> settings.withOwner(null),
            "blank", settings -> settings.withOwner("  "),
            "a control character", settings -> settings.withOwner("a\u007f"),
            "257 bytes", settings -> settings.withOwner("o".repeat(257)),
            "258 bytes in 86 characters", settings -> settings.withOwner("€".repeat(86))));
    assertAllRejected(
        "ttl",
        base,
        Map.of(
            "null", settings -> settings.withTtl(null),
            "zero", settings -> settings.withTtl(Duration.ZERO),
            "negative", settings -> settings.withTtl(Duration.ofSeconds(-10)),
            "1 ns", settings -> settings.withTtl(Duration.ofNanos(1)),
            "99 ms", settings -> settings.withTtl(Duration.ofMillis(99)),
            "24 h and 1 ns", settings -> settings.withTtl(Duration.ofHours(24).plusNanos(1)),
            "292 years", settings -> settings.withTtl(Duration.ofDays(292 * 365)),
            "endless", settings -> settings.withTtl(Duration.ofSeconds(Long.MAX_VALUE))));
    assertAllRejected(
        "renewalInterval",
        base,
        Map.of(
            "null", settings -> settings.withRenewalInterval(null),
            "zero", settings -> settings.withRenewalInterval(Duration.ZERO),
            "1 ns", settings -> settings.withRenewalInterval(Duration.ofNanos(1)),
            "under 10 ms", settings -> settings.withRenewalInterval(Duration.ofNanos(9_999_999)),
            "over half the ttl",
                settings -> settings.withRenewalInterval(Duration.ofSeconds(5).plusNanos(1))));
    assertAllRejected(
        "acquireRetries",
        base,
        Map.of(
            "zero", settings -> settings.withAcquireRetries(0),
            "negative", settings -> settings.withAcquireRetries(-1)));
    assertAllRejected(
        "acquireRetryDelay",
        base,
        Map.of(
            "null", settings -> settings.withAcquireRetryDelay(null),
            "negative", settings -> settings.withAcquireRetryDelay(Duration.ofNanos(-1)),
            "over 24 h",
                settings -> settings.withAcquireRetryDelay(Duration.ofHours(24).plusNanos(1)),
            "endless",
                settings -> settings.withAcquireRetryDelay(Duration.ofSeconds(Long.MAX_VALUE))));
  }

  @Test
  @DisplayName("R88 Invalid arguments throw instead of failing the stage")
  default void badArgumentsAreRefused() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);
    LeaseInspector inspector = scene.inspector(N1);

    assertRejected("settings", "no settings", () -> scene.cluster().node(N1).lease(null));
    assertRejected("maxWait", "no wait", () -> lease.acquire(null));
    assertRejected("maxWait", "a negative wait", () -> lease.acquire(Duration.ofNanos(-1)));
    assertRejected("handler", "no handler", () -> lease.onLost(null));
    assertRejected("name", "no name", () -> inspector.find(null));
    assertRejected("name", "a blank name", () -> inspector.find(" "));
    assertRejected("name", "a long name", () -> inspector.watch("n".repeat(513), _ -> {}));
    assertRejected("observer", "no observer", () -> inspector.watch("printer", null));
    assertRejected("observer", "no observer", () -> inspector.watchAll(null));
    assertRejected("name", "no name", () -> inspector.revoke(null, 1, "why"));
    assertRejected("reason", "no reason", () -> inspector.revoke("printer", 1, null));
    assertRejected("reason", "no reason", () -> inspector.revokeUnsafely("printer", 1, null));
    assertRejected(
        "reason", "a long reason", () -> inspector.revoke("printer", 1, "r".repeat(1_001)));
    assertRejected("reason", "a newline", () -> inspector.revoke("printer", 1, "why\nERROR"));
  }

  @Test
  @DisplayName("R89 Values at their limits work")
  default void valuesAtTheirLimitsWork() {
    Scene scene = scene();
    String padding = "é".repeat(256);
    String name = scene.name() + padding.substring((scene.name().length() + 1) / 2);
    String longest = name + "n".repeat(512 - bytes(name));
    LeaseSettings settings =
        LeaseSettings.of(longest, "€".repeat(85) + "o", Duration.ofHours(24))
            .withRenewalInterval(Duration.ofHours(12))
            .withAcquireRetryDelay(Duration.ZERO);
    Lease lease = scene.cluster().node(N1).lease(settings);

    scene.hold(lease);

    assertThat(bytes(longest)).isEqualTo(512);
    assertThat(bytes(settings.owner())).isEqualTo(256);
    assertThat(scene.await("the response", scene.inspector(N2).find(longest)).orElseThrow().owner())
        .isEqualTo(settings.owner());
    scene.release(lease);
  }

  private static int bytes(String text) {
    return text.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
  }

  @Test
  @DisplayName("R90 Names are compared exactly")
  default void namesAreTakenAsTheyAre() {
    Scene scene = scene();
    List<String> names =
        List.of(
            scene.name() + "/café",
            scene.name() + "/cafe\u0301",
            scene.name() + "/CAFÉ",
            scene.name() + "/café ",
            scene.name() + "/'café';--",
            scene.name() + "/😀");

    List<Lease> leases =
        names.stream()
            .map(name -> scene.cluster().node(N1).lease(scene.settings(N1).withName(name)))
            .toList();
    leases.forEach(scene::hold);

    assertThat(leases).allMatch(Lease::checkAlive);
    for (String name : names) {
      assertThat(scene.await("the response", scene.inspector(N2).find(name)).orElseThrow().name())
          .isEqualTo(name);
    }
  }

  /** cases.md, 91: adding the wait to the current time must not overflow. */
  @Test
  @DisplayName("R91 A wait may be unbounded")
  default void waitMayBeEndless() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Lease waiter = scene.lease(N2);
    CompletableFuture<Boolean> result =
        waiter.acquire(Duration.ofSeconds(Long.MAX_VALUE)).toCompletableFuture();
    scene.until("the waiter is queued", () -> scene.waiters() == 1);

    scene.release(holder);

    assertThat(scene.await("the hand-over", result)).isTrue();
  }
}
