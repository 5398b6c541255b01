package io.leasehold.raft;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.store.StoreStartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a development store whose port another socket takes before the node binds it. */
final class SingleNodePortIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final AtomicInteger attempts = new AtomicInteger();

  @TempDir Path directory;

  @Test
  void nodeStartsOnAnotherPort() {
    try (RaftLeases leases =
        SingleNodeConfig.start(
            directory,
            config ->
                attempts.incrementAndGet() == 1
                    ? startOnTakenPort(config)
                    : RaftLeases.start(config))) {
      assertThat(attempts).hasValueGreaterThan(1);
      assertThat(leases.lease(LeaseSettings.of("printer", "a", LIMIT)).acquire(LIMIT))
          .succeedsWithin(LIMIT)
          .isEqualTo(true);
    }
  }

  @Test
  void attemptsAreLimited() {
    assertStartFails(
        () -> SingleNodeConfig.start(directory, SingleNodePortIT::startOnTakenPort),
        "cannot listen");
  }

  @Test
  void otherFailuresAreNotRetried() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    assertThatThrownBy(() ->
            SingleNodeConfig.start(
                file,
                config -> {
                  attempts.incrementAndGet();
                  return RaftLeases.start(config);
                }))
        .isInstanceOf(StoreStartException.class);
    assertThat(attempts).hasValue(1);
  }

  private static RaftLeases startOnTakenPort(MemberConfig config) {
    int port = config.members().getFirst().port();
    try (Socket other = new Socket()) {
      try {
        other.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port));
      } catch (BindException taken) {
        throw new StoreStartException("cannot listen: a third socket has the port", taken);
      }
      return RaftLeases.start(config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
