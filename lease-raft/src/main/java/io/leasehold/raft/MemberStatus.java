package io.leasehold.raft;

import io.leasehold.Internal;
import io.leasehold.store.Member;
import java.util.Optional;
import java.util.OptionalInt;

/** One member in a {@link ClusterStatus}. Immutable. */
public final class MemberStatus {

  private final Member member;
  private final boolean listener;
  private final Optional<String> clientAddress;
  private final Optional<NodeHealth> health;
  private final Optional<String> unreachable;
  private final int release;

  /**
   * For this library only.
   *
   * @hidden
   */
  @Internal
  public MemberStatus(
      Member member,
      boolean listener,
      Optional<String> clientAddress,
      Optional<NodeHealth> health,
      Optional<String> unreachable,
      int release) {
    this.member = member;
    this.listener = listener;
    this.clientAddress = clientAddress;
    this.health = health;
    this.unreachable = unreachable;
    this.release = release;
  }

  /** Returns the id and the Raft address. */
  public Member member() {
    return member;
  }

  /** Returns whether the member is non-voting. */
  public boolean isListener() {
    return listener;
  }

  /** Returns the advertised client port as {@code host:port}; empty if none is known. */
  public Optional<String> clientAddress() {
    return clientAddress;
  }

  /** Returns the member's own report; empty if it is {@link #unreachable}. */
  public Optional<NodeHealth> health() {
    return health;
  }

  /** Returns why the member gave no report; empty if it did. */
  public Optional<String> unreachable() {
    return unreachable;
  }

  /** Returns the release that the member runs; empty if it is unreachable. */
  public OptionalInt release() {
    return release == 0 ? OptionalInt.empty() : OptionalInt.of(release);
  }

  @Override
  public String toString() {
    return member.id() + " " + health.map(own -> own.state().name()).orElse("UNREACHABLE");
  }
}
