package io.leasehold.raft;

import io.leasehold.internal.text.Quoted;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The values of {@code leasehold.role}. With a role, members and clients can share one set of
 * settings, and each ignores those of the other.
 */
public enum Role {
  /** Starts a member, and fails if its id is not in the member list. */
  MEMBER,
  /** Starts a remote client, whatever its id. */
  CLIENT,
  /** Starts a member if its id is in the member list, and a remote client otherwise. */
  AUTO;

  /**
   * Parses {@code member}, {@code client} or {@code auto}, in any case.
   *
   * @throws IllegalArgumentException if the text is none of them
   */
  public static Role parse(String text) {
    return Stream.of(values())
        .filter(role -> role.name().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the role must be member, client or auto: " + Quoted.text(text)));
  }

  /** Returns the role as it is written in settings. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
