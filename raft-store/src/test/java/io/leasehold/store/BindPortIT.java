package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BindPortIT {

  @Test
  void memberBehindAPortMappingServes(@TempDir Path root) {
    int bindPort = FreeMembers.named("n1").port();
    try (CuttableLink mapped = CuttableLink.to(bindPort)) {
      List<Member> members =
          List.of(new Member("n1", "127.0.0.1", mapped.port()), FreeMembers.named("n2"));
      try (StoreNode n1 =
              StoreNode.start(
                  StoreConfig.of("c", "n1", members, root.resolve("n1")).withBindPort(bindPort));
          StoreNode n2 = StoreNode.start(StoreConfig.of("c", "n2", members, root.resolve("n2")))) {
        assertThat(new Client(1).open(n1, StoreCluster.LIMIT).status())
            .isEqualTo(BatchReply.Status.APPLIED);
        assertThat(n2.status().members()).containsExactlyInAnyOrderElementsOf(members);
      }
    }
  }
}
