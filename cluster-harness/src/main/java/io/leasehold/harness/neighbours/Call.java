package io.leasehold.harness.neighbours;

import io.leasehold.store.Member;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.util.Set;
import java.util.function.Function;

/** A request that the faulty application repeats. */
sealed interface Call {

  /** Returns the name in a round's text. */
  String word();

  Set<Trait> traits();

  enum Trait {
    /** Needs the rights of an admin. */
    ADMIN,
    /** Each repetition takes another lease, session or watch. */
    ACCUMULATES,
    /** Needs the client's first session. */
    IN_SESSION,
    /** The member may reject it as invalid. */
    INVALID
  }

  /**
   * One repetition on the client port.
   *
   * @param serial unique in the run
   * @param count the earlier repetitions on this connection
   */
  record Turn(long serial, int count, SessionRange sessions) {}

  /**
   * An HTTP request. Its texts may contain {@code {new}} for a unique number, {@code {few}} for one
   * of 2,000 numbers, {@code {leader}} and {@code {address}}.
   */
  record Http(String word, String method, String target, String body, Set<Trait> traits)
      implements Call {}

  /** A request of {@code client.proto}. */
  record Client(String word, Function<Turn, Request.Builder> request, Set<Trait> traits)
      implements Call {}

  /** A request of {@code admin.proto}, as a function of the leader. */
  record Admin(String word, Function<Member, AdminRequest.Builder> request, Set<Trait> traits)
      implements Call {}
}
