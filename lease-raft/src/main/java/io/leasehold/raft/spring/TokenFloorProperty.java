package io.leasehold.raft.spring;

import io.leasehold.raft.MemberConfig;
import io.leasehold.text.Quoted;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Reads the token floor. An invalid value fails the start, because ignoring it would let tokens
 * fall.
 */
final class TokenFloorProperty {
  private static final String NAME = "leasehold.fencing-token-floor";

  private TokenFloorProperty() {}

  static MemberConfig applyTo(MemberConfig member, Environment environment) {
    return LeaseholdProperties.text(Binder.get(environment).bind(NAME, String.class).orElse(null))
        .map(
            text ->
                LeaseholdProperties.checked(NAME, () -> member.withFencingTokenFloor(parse(text))))
        .orElse(member);
  }

  private static long parse(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "must be a whole number in range, without an exponent or commas: " + Quoted.text(text),
          e);
    }
  }
}
