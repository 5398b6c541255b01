package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.Role;
import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Path;
import java.util.Optional;

/** Explains a choice of role in the log. */
public record RoleLog(RoleChoice choice) {

  private static final QueuedLogger LOG = QueuedLogger.of(RoleLog.class);

  /**
   * Logs the role and the reason, and warns if a client was probably meant to be a member.
   *
   * @param dir the configured data directory, which is only read
   */
  public void log(Optional<Path> dir) {
    LOG.info("Starting as a {}, because {}", choice.chosen(), reason());
    warning(dir).ifPresent(LOG::warn);
  }

  public String reason() {
    return choice.configured() == Role.AUTO
        ? "the role is auto and the id %s is %s the members %s"
            .formatted(
                Quoted.text(choice.id()),
                choice.chosen() == Role.MEMBER ? "among" : "not among",
                choice.ids())
        : "the role is " + choice.configured();
  }

  /** Returns why a client was probably meant to be a member. */
  public Optional<String> warning(Optional<Path> dir) {
    if (choice.configured() != Role.AUTO || choice.chosen() == Role.MEMBER) {
      return Optional.empty();
    }
    return choice.members().stream()
        .filter(this::resembles)
        .findFirst()
        .map(member -> "its id resembles member " + Quoted.line(member.text()))
        .or(() ->
            dir.flatMap(StoreLocation::existing)
                .map(store -> Quoted.line(store.toString()) + " holds a member's data"))
        .map(cause ->
            "%s starts as a client and does not vote, although %s; if it should be a member, correct its id or the member list"
                .formatted(Quoted.text(choice.id()), cause));
  }

  /**
   * Whether the id differs from the member's only in case, separators or a domain suffix, or is the
   * member's host name.
   */
  private boolean resembles(Member member) {
    return SettingNames.letters(choice.id()).equals(SettingNames.letters(member.id()))
        || choice.id().startsWith(member.id() + ".")
        || (member.host() + ".")
            .regionMatches(true, 0, choice.id() + ".", 0, choice.id().length() + 1);
  }
}
