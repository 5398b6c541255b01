package io.leasehold.raft.internal.config;

import io.leasehold.raft.Role;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.store.Member;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides whether an instance is a member or a remote client, for every source of settings.
 *
 * @param id the instance's id; only {@link Role#AUTO} uses it and the members
 */
public record RoleChoice(Role configured, String id, List<Member> members) {

  /** Returns the choice of a role other than {@link Role#AUTO}. */
  public static RoleChoice fixed(Role role) {
    return new RoleChoice(role, "", List.of());
  }

  /** Returns a client's default seeds: the members' hosts with the client port. */
  public static String seeds(List<Member> members, int clientPort) {
    return members.stream()
        .map(member -> new Address(member.host(), clientPort).toString())
        .collect(Collectors.joining(","));
  }

  /** Returns {@link Role#MEMBER} or {@link Role#CLIENT}. */
  public Role chosen() {
    if (configured != Role.AUTO) {
      return configured;
    }
    return ids().contains(id) ? Role.MEMBER : Role.CLIENT;
  }

  List<String> ids() {
    return members.stream().map(Member::id).toList();
  }
}
