package io.leasehold.store.tls;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.connections.RefusalLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;

/** Opens a member's TLS without a member, and replaces files as a renewal does. */
public final class TlsSetup {

  private TlsSetup() {}

  /** Opens the TLS of the first of these members of the cluster {@code test}. */
  static MemberTls open(
      List<Member> members,
      Path directory,
      TlsFiles files,
      VirtualTime time,
      InstantSource wallClock) {
    String id = members.getFirst().id();
    return MemberTls.open(
        StoreConfig.of("test", id, members, directory).withTls(files),
        files,
        new AddressBook(() -> members),
        new RefusalLog(id, time)::serverRejected,
        time,
        wallClock.withZone(ZoneOffset.UTC));
  }

  /** Replaces a file with the concatenation of others, by one rename. */
  public static Path install(Path file, Path... parts) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path part : parts) {
      text.append(Files.readString(part));
    }
    return Files.move(Files.writeString(file.resolveSibling("next"), text), file, ATOMIC_MOVE);
  }
}
