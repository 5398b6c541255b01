package io.leasehold.server;

import io.leasehold.store.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses member lists of the form {@code n1=host:port,n2=host:port}. */
public final class MemberList {

  private MemberList() {}

  /**
   * Parses a member list.
   *
   * @throws IllegalArgumentException if an entry is malformed, or an id or address is repeated
   */
  public static List<Member> parse(String text) {
    List<Member> members = Member.parseAll(text);
    Set<String> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    for (Member member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("member " + member.id() + " is listed twice");
      }
      if (!addresses.add(member.address())) {
        throw new IllegalArgumentException("two members have the address " + member.address());
      }
    }
    return members;
  }
}
