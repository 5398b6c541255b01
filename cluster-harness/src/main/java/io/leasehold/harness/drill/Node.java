package io.leasehold.harness.drill;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.member.files.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One member and its holder, across restarts. Thread-safe: a step and its fault both use it. */
final class Node {

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private record Running(MemberConfig config, RaftLeases leases, Holder holder) {}

  private final Path directory;
  private final boolean listener;
  private final Ledger ledger;
  private final LogDamage damage = new LogDamage();
  private volatile Member member;
  private volatile List<Member> list = List.of();
  private volatile @Nullable Running running;

  Node(Member member, boolean listener, Path directory, Ledger ledger) {
    this.member = member;
    this.listener = listener;
    this.directory = directory;
    this.ledger = ledger;
  }

  String id() {
    return member.id();
  }

  Member member() {
    return member;
  }

  boolean isListener() {
    return listener;
  }

  Path directory() {
    return directory;
  }

  /** Returns the member list for the next start. */
  List<Member> list() {
    return list;
  }

  void setList(Collection<Member> members) {
    list = List.copyOf(members);
  }

  synchronized void moveTo(int port) {
    member = new Member(member.id(), member.host(), port);
  }

  RaftLeases leases() {
    return requireRunning().leases();
  }

  Holder holder() {
    return requireRunning().holder();
  }

  private Running requireRunning() {
    Running now = running;
    if (now == null) {
      throw new IllegalStateException(id() + " is stopped");
    }
    return now;
  }

  /** Returns the member's local view; empty while it is stopped. */
  Optional<StoreStatus> status() {
    return Optional.ofNullable(running).map(now -> now.leases().status());
  }

  boolean needsRestart() {
    return status().filter(now -> now.failure().isPresent() && !now.dismissed()).isPresent();
  }

  synchronized void start(MemberConfig config) {
    LOG.info("starting {} with the list {}", id(), Member.textOf(config.members()));
    try {
      RaftLeases leases = RaftLeases.start(config);
      running = new Running(config, leases, Holder.start(id(), leases, ledger));
    } catch (RuntimeException e) {
      LOG.error("{} did not start", id(), e);
      throw new CheckFailedException(id() + " did not start: " + e.getMessage());
    }
  }

  /** Closes or crashes the member, if it is running. */
  synchronized void stop(boolean crash) {
    Running now = running;
    if (now == null) {
      return;
    }
    LOG.info("{} {}", crash ? "crashing" : "closing", id());
    running = null;
    damage.repair();
    now.holder().stop();
    if (crash) {
      Crash.of(now.leases(), directory);
    } else {
      now.leases().close();
    }
  }

  /** Crashes and restarts the member with the same settings; returns false if it is stopped. */
  synchronized boolean crashAndRestart() {
    Running now = running;
    if (now == null) {
      return false;
    }
    stop(true);
    start(now.config());
    return true;
  }

  /** Damages the log until the next repair or stop; returns false if there is none to damage. */
  synchronized boolean damageLog(Fault fault) {
    Optional<Path> segments =
        status()
            .flatMap(_ -> groupDirectory())
            .map(group -> group.resolve("current"))
            .filter(Files::isDirectory);
    if (segments.isEmpty()) {
      return false;
    }
    try {
      if (fault.type() == Fault.Type.WRITE_ERROR) {
        long next = leases().status().appliedIndex() + 1;
        damage.failWrites(segments.get(), next, fault.delayMillis() % 2 == 0);
        return true;
      }
      return damage.failReads(segments.get());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized void repairLog() {
    damage.repair();
  }

  /** Returns the directory of the log and the snapshots; empty until the member has a group. */
  Optional<Path> groupDirectory() {
    try (Stream<Path> groups = Files.list(Layout.raft(directory))) {
      return groups.filter(Files::isDirectory).findFirst();
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
