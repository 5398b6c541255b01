package io.leasehold.raft;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.ChildJvm;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Three processes get SIGTERM during a tick that outlasts its TTL, the idle ones first. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no SIGTERM")
final class SigtermTogetherIT {

  enum Shutdown {
    NO_HOOK,
    OUR_HOOK,
    OWN_HOOK,
    SPRING
  }

  @ParameterizedTest
  @EnumSource
  void tickFinishes(Shutdown shutdown, @TempDir Path directory) throws Exception {
    List<Member> members = FreeMembers.three();
    List<Process> processes = new ArrayList<>();
    try {
      for (Member member : members) {
        processes.add(
            new ChildJvm(directory)
                .start(
                    directory.resolve("log"),
                    Instance.class.getName(),
                    shutdown.name(),
                    member.id(),
                    Member.textOf(members)));
      }
      await()
          .atMost(ofMinutes(3))
          .until(() ->
              List.of("n1.ready", "n2.ready", "ticking").stream()
                  .allMatch(file -> Files.exists(directory.resolve(file))));

      for (Process process : processes) {
        process.destroy();
        var _ = process.waitFor(300, TimeUnit.MILLISECONDS);
      }
      Files.createFile(directory.resolve("signalled"));

      for (Process process : processes) {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      }
    } finally {
      for (Process process : processes) {
        process.destroyForcibly().waitFor();
      }
    }

    assertThat(directory.resolve("steps"))
        .as(Files.readString(directory.resolve("log")))
        .hasContent("0123456789");
  }

  @EnableAutoConfiguration
  static final class Instance {

    public static void main(String[] args) throws IOException {
      String id = args[1];
      RaftLeases leases = start(Shutdown.valueOf(args[0]), id, args[2]);
      await()
          .atMost(ofMinutes(3))
          .until(() -> leases.health().toCompletableFuture().join().serves());
      Files.createFile(Path.of(id + ".ready"));
      if (id.equals("n3")) {
        startJob(leases);
      }
    }

    private static RaftLeases start(Shutdown shutdown, String id, String members) {
      Map<String, String> settings =
          Map.of(
              "leasehold.cluster",
              "shop",
              "leasehold.id",
              id,
              "leasehold.members",
              members,
              "leasehold.dir",
              Path.of(id).toAbsolutePath().toString());
      RaftLeases.Builder plain = RaftLeases.builder(MemberConfig.fromProperties(settings));
      return switch (shutdown) {
        case NO_HOOK -> plain.start();
        case OUR_HOOK -> plain.closeOnJvmShutdown().start();
        case OWN_HOOK -> {
          RaftLeases leases = plain.start();
          Runtime.getRuntime().addShutdownHook(new Thread(leases::close));
          yield leases;
        }
        case SPRING ->
            new SpringApplicationBuilder(Instance.class)
                .web(WebApplicationType.NONE)
                .properties(Map.<String, Object>copyOf(settings))
                .run()
                .getBean(RaftLeases.class);
      };
    }

    private static void startJob(LeaseProvider leases) {
      Singleton.builder(leases, LeaseSettings.of("billing", "n3", ofSeconds(6)))
          .every(ofHours(1))
          .clock(() -> Instant.EPOCH)
          .start(Instance::bill);
    }

    private static void bill(SingletonContext context) throws IOException {
      Files.createFile(Path.of("ticking"));
      await()
          .dontCatchUncaughtExceptions()
          .atMost(ofMinutes(3))
          .until(() -> Files.exists(Path.of("signalled")));
      for (int step = 0; step < 10; step++) {
        await().dontCatchUncaughtExceptions().during(ofMillis(900)).until(context::checkAlive);
        Files.writeString(Path.of("steps"), "" + step, CREATE, APPEND);
      }
    }
  }
}
