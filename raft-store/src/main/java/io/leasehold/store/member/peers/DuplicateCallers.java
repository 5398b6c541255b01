package io.leasehold.store.member.peers;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects two processes that run under one member's name. Their calls alternate, whereas after a
 * restart the earlier process never calls again. Thread-safe.
 */
public final class DuplicateCallers {

  private static final QueuedLogger LOG = QueuedLogger.of(DuplicateCallers.class);

  /** How long a call counts, and the warning lasts: three poll intervals. */
  private static final Duration MEMORY = Duration.ofSeconds(15);

  private static final int PROCESSES_MAX = 64;

  private final String node;
  private final Ticker ticker;

  /** The latest call of each process, newest first. */
  private final Deque<Call> calls = new ArrayDeque<>();

  private volatile @Nullable Warning warning;

  private record Call(String member, long run, InetAddress source, long nanos) {

    /** Behind NAT, one process may call from several addresses. */
    boolean hasSameProcess(Call other) {
      return member.equals(other.member) && run == other.run;
    }
  }

  private record Warning(String text, long nanos) {}

  public DuplicateCallers(String node, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
  }

  public void called(PeerInfo caller, InetAddress source) {
    Call call =
        new Call(PeerIdentity.nameOf(caller.peer()), caller.run().id(), source, ticker.nanos());
    record(call).ifPresent(text -> LOG.warn("node {}: {}", node, text));
  }

  /** Returns the warning if this call begins one. */
  private synchronized Optional<String> record(Call call) {
    calls.removeIf(earlier -> !isRecent(earlier.nanos()));
    Optional<Call> between =
        calls.stream()
            .takeWhile(earlier -> !earlier.hasSameProcess(call))
            .filter(other -> other.member().equals(call.member()))
            .filter(other -> !other.source().equals(call.source()))
            .findFirst();
    boolean calledBefore = calls.removeIf(call::hasSameProcess);
    calls.addFirst(call);
    if (calls.size() > PROCESSES_MAX) {
      calls.removeLast();
    }
    if (!calledBefore || between.isEmpty()) {
      return Optional.empty();
    }
    boolean begins = warning().isEmpty();
    String text = describe(call, between.get());
    warning = new Warning(text, call.nanos());
    return begins ? Optional.of(text) : Optional.empty();
  }

  private static String describe(Call one, Call other) {
    String first = one.source().getHostAddress();
    String second = other.source().getHostAddress();
    boolean sorted = first.compareTo(second) < 0;
    return "%s calls from two addresses, %s and %s, so a second process runs under that name, and a copy of its data directory can give two holders: stop the process that is not at the member's address (docs/operations.md, Addresses)"
        .formatted(one.member(), sorted ? first : second, sorted ? second : first);
  }

  public Optional<String> warning() {
    return Optional.ofNullable(warning).filter(last -> isRecent(last.nanos())).map(Warning::text);
  }

  private boolean isRecent(long nanos) {
    return ticker.nanos() - nanos < MEMORY.toNanos();
  }
}
