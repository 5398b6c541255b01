package io.leasehold.store;

import io.leasehold.testing.FreePorts;
import java.util.List;

/** Members on loopback whose ports stay free while their nodes are down. */
public final class FreeMembers {

  private FreeMembers() {}

  /** Returns n1, n2 and n3. */
  public static List<Member> three() {
    return List.of(named("n1"), named("n2"), named("n3"));
  }

  public static Member named(String id) {
    return new Member(id, "127.0.0.1", FreePorts.next());
  }
}
