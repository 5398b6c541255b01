package io.leasehold.store.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class LoopbackHostsTest {

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, true",
    "127.0.1.1, true",
    "localhost, true",
    "LocalHost., true",
    "::1, true",
    "0:0:0:0:0:0:0:1%lo, true",
    "::ffff:127.0.0.1, true",
    "192.0.2.1, false",
    "0.0.0.0, false",
    "fe80::1%missing, false",
    "host2, false",
    "localhost.example, false",
    "127.0.0.1.example, false"
  })
  void bootstrapWithoutADateIsOnOnlyIfEveryHostIsWrittenAsLoopback(String host, boolean on) {
    List<Member> members = List.of(new Member("n1", "127.0.0.1", 1), new Member("n2", host, 2));
    StoreConfig config = StoreConfig.of("test", "n1", members, Path.of("unused"));

    assertThat(config.bootstrapRefusal(Instant.EPOCH).isEmpty()).isEqualTo(on);
    assertThat(config.withBootstrap(true).bootstrapRefusal(Instant.EPOCH).isEmpty()).isEqualTo(on);
    assertThat(config.withBootstrap(false).bootstrapRefusal(Instant.EPOCH)).isPresent();
  }
}
