package io.leasehold.server.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.server.run.Claim.Grant;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lease ends between its grant and the start of the command. */
@EnabledOnOs(OS.LINUX)
final class LateStartIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir private Path directory;
  private final VirtualTime time = new VirtualTime();
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<String> messages = new ArrayList<>();
  private final AtomicBoolean started = new AtomicBoolean();

  @Test
  void pauseBeyondTheTtlExits75WithoutStartingTheCommand() {
    assertThat(runAfterAPauseOf(TTL.multipliedBy(2))).isEqualTo(75);

    assertThat(started).isFalse();
    assertThat(directory).isEmptyDirectory();
    assertThat(messages).singleElement().asString().contains("was lost before the command started");
  }

  @Test
  void pauseWithinTheTtlStillStartsTheCommand() {
    assertThat(runAfterAPauseOf(TTL.dividedBy(2))).isZero();

    assertThat(started).isTrue();
    assertThat(directory.resolve("ran")).exists();
    assertThat(messages).isEmpty();
  }

  @Test
  void leaseIsCheckedAfterTheWatchdogHasStarted() {
    // The watchdog takes the first reading before it starts its shell.
    AtomicReference<Duration> next = new AtomicReference<>(TTL);
    Supplier<Duration> timeLeft = () -> next.getAndSet(Duration.ZERO);
    ProcessBuilder command = new ProcessBuilder(touch());

    assertThatThrownBy(() -> ProcessTree.start(command, List.of(), timeLeft, messages::add).close())
        .isInstanceOf(ProcessTree.TooLateException.class);
    assertThat(directory).isEmptyDirectory();
  }

  /** Pauses while the command's environment is built, after the fencing token has been read. */
  private int runAfterAPauseOf(Duration pause) {
    Lease lease = cluster.node("n1").lease(LeaseSettings.of("job", "a", TTL));
    var _ = lease.acquire();
    time.advance(Duration.ofMillis(100));
    Map<String, String> pausing =
        new AbstractMap<>() {
          @Override
          public Set<Entry<String, String>> entrySet() {
            cluster.disconnect("n1");
            time.advance(pause);
            return Set.of();
          }
        };
    assertThat(lease.checkAlive()).isTrue();
    Grant grant = new Grant(lease, pausing);
    return new GuardedCommand(touch(), TTL, messages::add)
        .runHolding(
            new GrantedClaim(grant), grant, "", _ -> started.set(true), Wrapper.inSharedJvm());
  }

  private List<String> touch() {
    return List.of("touch", directory.resolve("ran").toString());
  }

  private record GrantedClaim(Grant grant) implements Claim {
    @Override
    public String subject() {
      return "the lease";
    }

    @Override
    public CompletionStage<Optional<Grant>> acquire(Duration maxWait) {
      return CompletableFuture.completedStage(Optional.of(grant));
    }

    @Override
    public CompletionStage<String> describeConflict() {
      return CompletableFuture.completedStage("has no other holder");
    }
  }
}
