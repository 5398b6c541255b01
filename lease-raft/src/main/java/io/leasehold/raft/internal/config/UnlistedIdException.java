package io.leasehold.raft.internal.config;

import static io.leasehold.raft.internal.config.Setting.CLIENT_PORT;
import static io.leasehold.raft.internal.config.Setting.CONNECT;
import static io.leasehold.raft.internal.config.Setting.ROLE;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_KEY;

import org.jspecify.annotations.NullMarked;

/**
 * A member's id is not in the member list, as when one more instance of an application starts. The
 * message includes the remedy.
 */
@NullMarked
public final class UnlistedIdException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  UnlistedIdException(IllegalArgumentException invalid, SettingSource source) {
    super(
        "%s; correct the id, or run this instance as a remote client: restart the members one at a time with %s, each with its own port if they share a host, then start it with %s=auto and with those host:port addresses in %s; with TLS, it also needs %s"
            .formatted(
                invalid.getMessage(),
                source.name(CLIENT_PORT),
                source.name(ROLE),
                source.name(CONNECT),
                source.name(TLS_CLIENT_KEY)));
  }
}
