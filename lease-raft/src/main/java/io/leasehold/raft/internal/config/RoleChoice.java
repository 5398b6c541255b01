package io.leasehold.raft.internal.config;

import io.leasehold.Internal;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides whether an instance is a member or a remote client, for every source of settings.
 *
 * @param id the instance's id; only {@link Role#AUTO} uses it and the members
 * @hidden
 */
@Internal
public record RoleChoice(Role configured, String id, List<Member> members) {

  private static final QueuedLogger LOG = QueuedLogger.of(RoleChoice.class);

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

  /**
   * Logs the role and the reason, and warns if a client was probably meant to be a member.
   *
   * @param dir the configured data directory, which is only read
   */
  public void log(Optional<Path> dir) {
    LOG.info("Starting as a {}, because {}", chosen(), reason());
    warning(dir).ifPresent(LOG::warn);
  }

  public String reason() {
    return configured == Role.AUTO
        ? "the role is auto and the id %s is %s the members %s"
            .formatted(Quoted.text(id), chosen() == Role.MEMBER ? "among" : "not among", ids())
        : "the role is " + configured;
  }

  /** Returns why a client was probably meant to be a member. */
  public Optional<String> warning(Optional<Path> dir) {
    if (configured != Role.AUTO || chosen() == Role.MEMBER) {
      return Optional.empty();
    }
    return members.stream()
        .filter(this::resembles)
        .findFirst()
        .map(member -> "its id resembles member " + Quoted.line(member.text()))
        .or(
            () ->
                dir.flatMap(StoreLocation::existing)
                    .map(store -> Quoted.line(store.toString()) + " holds a member's data"))
        .map(
            cause ->
                "%s starts as a client and does not vote, although %s; if it should be a member, correct its id or the member list"
                    .formatted(Quoted.text(id), cause));
  }

  /**
   * Whether the id differs from the member's only in case, separators or a domain suffix, or is the
   * member's host name.
   */
  private boolean resembles(Member member) {
    return SettingNames.letters(id).equals(SettingNames.letters(member.id()))
        || id.startsWith(member.id() + ".")
        || (member.host() + ".").regionMatches(true, 0, id + ".", 0, id.length() + 1);
  }

  private List<String> ids() {
    return members.stream().map(Member::id).toList();
  }
}
