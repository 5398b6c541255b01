package io.leasehold.store.member.ratis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

final class RatisSettingsTest {

  private final StoreConfig single =
      StoreConfig.of("dev", "n1", Member.parseAll("n1=127.0.0.1:7101"), Path.of("data"));

  @Test
  void onlyAMemberOnAnEphemeralPortSkipsItsFirstElectionTimeout() {
    assertThat(firstTimeoutMillis(single.withEphemeralPort())).isLessThan(20);
    assertThat(firstTimeoutMillis(single)).isEqualTo(single.electionTimeoutMin().toMillis());
  }

  private long firstTimeoutMillis(StoreConfig config) {
    return RaftServerConfigKeys.Rpc.firstElectionTimeoutMax(
            RatisSettings.properties(config, Path.of("raft")))
        .toLong(MILLISECONDS);
  }
}
