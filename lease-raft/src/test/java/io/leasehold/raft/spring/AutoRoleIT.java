package io.leasehold.raft.spring;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.Leasehold;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Runs members and clients from one set of properties, with and without Spring Boot. */
final class AutoRoleIT {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  @EnableAutoConfiguration
  static class Application {}

  private final List<Member> members = FreeMembers.three();
  private final String seed = FreeMembers.named("seed").address();
  private final Deque<AutoCloseable> running = new ArrayDeque<>();

  @TempDir Path directory;

  @AfterEach
  void stop() throws Exception {
    while (!running.isEmpty()) {
      running.pop().close();
    }
  }

  @Test
  void singletonFailsOverBetweenAMemberAndAClient() throws Exception {
    ConfigurableApplicationContext member = boot("n1");
    ConfigurableApplicationContext client = boot("n4");
    LeaseProvider second = closing(Leasehold.start(properties("n2")));
    assertThat(second).isInstanceOf(RaftLeases.class);
    assertThat(member.getBean(LeaseProvider.class)).isInstanceOf(RaftLeases.class);
    assertThat(client.getBean(LeaseProvider.class)).isInstanceOf(RemoteLeases.class);
    for (Class<?> type :
        List.of(
            ClusterAdmin.class,
            LeaseholdHealthIndicator.class,
            LockRegistry.class,
            LockProvider.class)) {
      assertThat(List.of(member, client))
          .allSatisfy(context -> assertThat(context.getBeansOfType(type)).hasSize(1));
    }
    assertThat(status(member))
        .as("status needs no quorum")
        .extractingByKey("cluster")
        .hasFieldOrPropertyWithValue("serves", false)
        .hasFieldOrPropertyWithValue("failureTolerance", -1)
        .extracting("members", LIST)
        .extracting("state")
        .containsExactly("NOT_SERVING", "NOT_SERVING", "UNREACHABLE");
    ConfigurableApplicationContext third = boot("n3");

    Singleton onMember = singleton(third.getBean(LeaseProvider.class), "n3");
    long first = token(onMember);
    Singleton onClient = singleton(client.getBean(LeaseProvider.class), "n4");
    third.getBeanFactory().registerSingleton("orders", onMember);
    assertThat(status(third))
        .extractingByKey("singletons", LIST)
        .extracting("name", "state")
        .containsExactly(tuple("orders", "RUNNING"));
    assertThat(status(member))
        .containsEntry("role", "member")
        .extractingByKey("cluster")
        .hasFieldOrPropertyWithValue("serves", true);
    assertThat(status(client))
        .containsEntry("role", "client")
        .containsKey("health")
        .doesNotContainKey("cluster")
        .extractingByKey("clusterUnavailable", STRING)
        .contains("client-admins");
    third.close();
    long next = token(onClient);
    Singleton onOtherMember = singleton(second, "n2");
    client.close();

    assertThat(next).isGreaterThan(first).isLessThan(token(onOtherMember));
  }

  @Test
  void builderPassesItsOptionsToEitherRole() {
    for (String id : List.of("n1", "n4")) {
      Map<String, String> properties = properties(id);
      properties.put("leasehold.members", members.getFirst().text());
      properties.remove("leasehold.connect");
      properties.put("leasehold.client-port", port(seed));
      SimpleMeterRegistry meters = new SimpleMeterRegistry();
      AtomicInteger callbacks = new AtomicInteger();
      LeaseProvider leases =
          closing(
              Leasehold.builder(properties)
                  .meters(meters)
                  .metersByLease()
                  .callbackExecutor(task -> {
                    callbacks.incrementAndGet();
                    ForkJoinPool.commonPool().execute(task);
                  })
                  .start());

      assertThat(leases.lease(LeaseSettings.of(id, id, LIMIT)).acquire())
          .succeedsWithin(LIMIT)
          .isEqualTo(true);

      closing(leases.inspector().watch(id, _ -> {}));
      awaitUntil(() -> callbacks.get() > 0);
      await().until(() -> meters.find("leasehold.acquires").tag("lease", id).timer() != null);
    }
  }

  /** Changes the id after the conditions were evaluated, as ahead-of-time processing does. */
  @ParameterizedTest
  @CsvSource({"n4, n1, member", "n1, n4, client"})
  void roleFollowsTheIdAtRunTime(String atBuild, String atRun, String role) throws Exception {
    ConfigurableApplicationContext context =
        closing(
            new SpringApplicationBuilder(Application.class)
                .properties(new HashMap<String, Object>(properties(atBuild)))
                .properties("spring.main.banner-mode=off")
                .initializers(it ->
                    it.addBeanFactoryPostProcessor(_ ->
                        TestPropertyValues.of(
                                "leasehold.id=" + atRun,
                                "leasehold.members=" + members.getFirst().text(),
                                "leasehold.request-timeout=1s")
                            .applyTo(it)))
                .run());
    LeaseProvider leases = context.getBean(LeaseProvider.class);

    assertThat(leases).isInstanceOf(role.equals("member") ? RaftLeases.class : RemoteLeases.class);
    assertThat(context.getBeansOfType(ClusterAdmin.class)).hasSize(1);
    assertThat(status(context)).containsEntry("role", role);
    context.close();
    assertThatThrownBy(() -> leases.lease(LeaseSettings.of("a", "a", LIMIT)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void endpointIsAbsentWithoutTheActuator() {
    new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
        .withPropertyValues(
            "leasehold.role=client", "leasehold.cluster=shop", "leasehold.connect=" + seed)
        .run(context ->
            assertThat(context)
                .hasSingleBean(ClusterAdmin.class)
                .doesNotHaveBean("leaseholdEndpoint"));
  }

  /** On one host, each member needs its own client port. */
  private Map<String, String> properties(String id) {
    String clientAddress = id.equals("n1") ? seed : FreeMembers.named(id).address();
    return new HashMap<>(
        Map.of(
            "leasehold.role",
            "auto",
            "leasehold.cluster",
            "shop",
            "leasehold.id",
            id,
            "leasehold.members",
            Member.textOf(members),
            "leasehold.dir",
            directory.resolve(id).toString(),
            "leasehold.request-timeout",
            "30s",
            "leasehold.client-port",
            port(clientAddress),
            "leasehold.connect",
            seed));
  }

  private static String port(String address) {
    return address.substring(address.indexOf(':') + 1);
  }

  private ConfigurableApplicationContext boot(String id) {
    return closing(
        new SpringApplicationBuilder(Application.class)
            .properties(new HashMap<String, Object>(properties(id)))
            .properties("spring.main.banner-mode=off")
            .run());
  }

  private Singleton singleton(LeaseProvider leases, String owner) {
    return Singleton.builder(leases, LeaseSettings.of("orders", owner, Duration.ofSeconds(10)))
        .startAsync(context -> {
          CompletableFuture<Void> ended = new CompletableFuture<>();
          context.onCancel(() -> ended.complete(null));
          return ended;
        });
  }

  private static long token(Singleton singleton) {
    return await()
        .atMost(LIMIT)
        .until(singleton::fencingToken, OptionalLong::isPresent)
        .orElseThrow();
  }

  private static Map<String, Object> status(ConfigurableApplicationContext context)
      throws Exception {
    return context.getBean(LeaseholdEndpoint.class).status();
  }

  private <T extends AutoCloseable> T closing(T resource) {
    running.push(resource);
    return resource;
  }
}
