package io.leasehold.harness.chaos;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.chaos.workload.DuplicateMain;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.concurrent.CompletionStage;

/**
 * A member of {@link DuplicateMembersIT}, with automatic replacement. It responds to a {@link
 * Worker}'s requests in order. The arguments are its id, the members and its data directory.
 */
final class PodMemberMain {

  /** The shortest delay that can be configured. */
  static final Duration AUTO_REPLACE_AFTER = Duration.ofSeconds(1);

  private PodMemberMain() {}

  public static void main(String[] arguments) throws IOException {
    String id = arguments[0];
    System.out.println("@hello " + ProcessHandle.current().pid() + " " + System.nanoTime());
    RaftLeases leases =
        RaftLeases.start(
            MemberConfig.of(
                    DuplicateMain.CLUSTER, id, Member.parseAll(arguments[1]), Path.of(arguments[2]))
                .withInsecureNetwork()
                .withBootstrap(LocalDate.now(ZoneOffset.UTC))
                .withAutoReplaceAfter(AUTO_REPLACE_AFTER));
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String[] words = line.split(" ", -1);
      String response =
          execute(leases, id, words)
              .handle((result, failure) -> String.valueOf(failure == null ? result : failure))
              .toCompletableFuture()
              .join();
      System.out.println("@" + words[0] + " " + response.replace('\n', ' '));
    }
    Runtime.getRuntime().halt(0);
  }

  private static CompletionStage<?> execute(RaftLeases leases, String id, String[] words) {
    return switch (words[0]) {
      case "acquire" -> {
        Lease lease = leases.lease(LeaseSettings.of(words[1], id, Duration.ofMinutes(10)));
        yield lease.acquire();
      }
      case "transfer" -> leases.admin().transferLeadership(id);
      case "tolerance" -> leases.admin().status().thenApply(status -> status.failureTolerance());
      case "health" -> leases.health().thenApply(health -> health.state() + " " + health.reason());
      default -> throw new IllegalArgumentException("unknown request: " + words[0]);
    };
  }
}
