package io.leasehold.store.ratis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreOptions;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

final class RatisSettingsTest {

  private final StoreConfig single =
      StoreConfig.of("dev", "n1", Member.parseAll("n1=127.0.0.1:7101"), Path.of("data"));

  @Test
  void onlyAMemberOnAnEphemeralPortSkipsItsFirstElectionTimeout() {
    assertThat(firstTimeoutMillis(StoreOptions.DEFAULT.withEphemeralPort())).isLessThan(20);
    assertThat(firstTimeoutMillis(StoreOptions.DEFAULT))
        .isEqualTo(single.electionTimeoutMin().toMillis());
  }

  private long firstTimeoutMillis(StoreOptions options) {
    return RaftServerConfigKeys.Rpc.firstElectionTimeoutMax(
            RatisSettings.properties(single, options, Path.of("raft")))
        .toLong(MILLISECONDS);
  }
}
