package io.leasehold.group;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Jobs;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.testing.WithdrawnRights;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobGroupTest extends GroupTestBase {

  private static void assertFails(CompletionStage<?> stage, String message) {
    assertThat(stage.toCompletableFuture())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining(message);
  }

  private String ownerOf(String key) {
    return holder(key).orElseThrow().owner();
  }

  @Test
  void leaseNamesAndTheDefaultCountAreAStoredFormat() {
    table.add(new Tenant("acme"));
    List<String> names = new ArrayList<>();
    var _ = observer.inspector().watchPrefix(name, event -> names.add(event.name()));
    start("a");
    advanceTo(5);

    assertThat(names.stream().distinct().map(it -> it.substring(name.length())))
        .hasSize(62)
        .contains("/acme", ".group/partitions/0", ".group/partitions/59")
        .anyMatch(it -> it.matches("\\.group/workers/a#\\p{XDigit}{12}"));
    assertThat(holder("acme")).map(LeaseStatus::value).contains("job");
    assertThat(checkpoint("acme").orElseThrow().text()).startsWith("leasehold-job 1");
  }

  @Test
  void threeInstancesShareTheKeysEvenly() {
    addTenants(1_000);
    List<JobGroup> groups = Stream.of("a", "b", "c").map(this::start).toList();
    advanceTo(5);

    assertThat(groups)
        .map(it -> it.statistics().jobs().size())
        .allMatch(keys -> keys <= 400)
        .satisfies(all -> assertThat(all.stream().mapToInt(it -> it).sum()).isEqualTo(1_000));
  }

  @Test
  void knownKeysGoOnWhileTheSourceThrowsAndANewInstanceJoinsAfterItsFirstRead() {
    addTenants(20);
    length = _ -> ofSeconds(20);
    JobGroup first = start("a");
    advanceTo(65);
    breakSource("a");
    breakSource("b");
    JobGroup second = start("b");
    advanceTo(210);

    table.forEach(it -> assertComplete(it.id()));
    assertThat(started).hasSameSizeAs(done).allMatch(run -> run.node().equals("a"));
    assertThat(List.of(first, second)).allMatch(it -> it.statistics().sourceFailing());
    assertFails(first.refresh(), "no database");
    assertThat(log.messages()).hasSize(4).allMatch(it -> it.contains("cannot read its source"));

    sources.clear();
    advanceTo(230);
    assertThat(first.statistics().sourceFailing()).isFalse();
    assertThat(second.statistics().jobs()).isNotEmpty();
  }

  @Test
  void readThatHangsIsInterruptedAndRepeatedWhileTheKnownKeysGoOn() throws InterruptedException {
    addTenants(3);
    List<Thread> hung = new ArrayList<>();
    JobGroup group =
        start(
            "a",
            builder("a")
                .threadFactory(read -> {
                  if (!sources.isEmpty()) {
                    hung.add(new Thread(read));
                    return hung.getLast();
                  }
                  return new Thread(read) {
                    @Override
                    public void start() {
                      read.run(); // Virtual time belongs to the test's thread.
                    }
                  };
                }));
    advanceTo(5);
    CountDownLatch entered = new CountDownLatch(1);
    sources.put(
        "a",
        () -> {
          entered.countDown();
          new CountDownLatch(1).await();
          return List.of();
        });
    advanceTo(10);
    entered.await();
    sources.clear();

    advanceTo(69);
    assertThat(group.statistics().sourceFailing()).isFalse();
    table.forEach(it -> assertComplete(it.id()));
    advanceTo(70);
    assertThat(log.onlyMessage()).contains("the 3 known keys go on", "took over 1 min");
    await().until(() -> !hung.getFirst().isAlive());

    table.add(new Tenant("new"));
    advanceTo(125);
    assertThat(ticksOf("new")).containsExactly(120L);
  }

  @Test
  void endlessSourceIsRefusedAtTheLimitWhileTheKnownKeysGoOn() {
    addTenants(3);
    JobGroup group = start("a", builder("a").refreshInterval(ofMinutes(10)));
    advanceTo(5);
    AtomicInteger read = new AtomicInteger();
    sources.put(
        "a",
        () -> () -> Stream.generate(() -> new Tenant("x" + read.incrementAndGet())).iterator());

    assertFails(group.refresh(), "more than 20000 keys");
    advanceTo(65);

    assertThat(read).hasValue(JobGroup.KEYS_MAX + 1);
    assertThat(group.statistics().jobs()).containsOnlyKeys("t0", "t1", "t2");
    table.forEach(it -> assertComplete(it.id()));
  }

  @Test
  void badKeyFailsAloneAndIsNamedOnce() {
    addTenants(3);
    Schedule throwing =
        Schedule.calendar(
            UTC,
            _ -> {
              throw new NoSuchElementException();
            });
    Stream.of("t1", "t1", " ", "a\nb", "x".repeat(480), "t0/request", "t0/pause", "position", null)
        .forEach(key -> table.add(new Tenant(key)));
    table.add(new Tenant("unscheduled", null, ""));
    table.add(new Tenant("throwing", throwing, ""));
    table.add(new Tenant("eu/acme"));
    JobGroup group = start("a", builder("a").partitions(1));
    advanceTo(125);

    List.of("t0", "t2", "eu/acme").forEach(this::assertComplete);
    assertThat(group.statistics().jobs()).hasSize(3);
    assertThat(group.statistics().failingKeys()).hasSize(10).contains("t1", "(item 12)");
    assertThat(log.messages())
        .hasSize(10)
        .anyMatch(it -> it.contains("key \"t1\" is listed more than once"))
        .anyMatch(it -> it.contains("key \"t0/pause\" must not give a name that ends in /pause"))
        .anyMatch(it -> it.contains("at most 495 bytes of UTF-8: gives 517 bytes"))
        .anyMatch(it -> it.contains("key \"throwing\" has no schedule: java.util.NoSuch"));
    assertThatThrownBy(() -> group.retire("t0/position"))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining("/position");
  }

  @Test
  void changedScheduleAppliesAtTheNextReadAndCancelsNoTick() {
    table.add(new Tenant("t"));
    length = run -> ofSeconds(run.context().tickTime().getEpochSecond() == 60 ? 50 : 0);
    start("a");
    advanceTo(65);

    table.set(0, new Tenant("t", Schedule.daily(LocalTime.of(0, 5), UTC), "premium"));
    advanceTo(600);

    assertThat(ticksOf("t")).endsWith(60L, 300L);
    assertThat(started).hasSameSizeAs(done);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void unchangedScheduleCostsNothingAndTheTaskGetsTheLatestItem() {
    table.add(new Tenant("t"));
    JobGroup group =
        start(
            "a",
            builder("a")
                .schedule(it ->
                    Schedule.calendar(
                        UTC,
                        from ->
                            from.truncatedTo(ChronoUnit.HOURS)
                                .plusHours(
                                    it.plan().equals("rare") && from.getHour() >= 4 ? 2 : 1))));
    advanceTo(5);
    var record = checkpoint("t");
    int lines = log.allLines().size();
    List<LeaseEvent> events = new ArrayList<>();
    var _ = observer.inspector().watchPrefix(name, events::add);
    time.runDue();
    events.clear();

    table.set(0, new Tenant("t", MINUTELY, "rare"));
    assertThat(group.refresh()).isCompleted();
    advanceTo(100);
    assertThat(events).isEmpty();
    assertThat(checkpoint("t")).isEqualTo(record);
    assertThat(log.allLines()).hasSize(lines);

    advanceTo(6 * 3_600);
    assertThat(done.getLast().tenant().plan()).isEqualTo("rare");
    assertThat(ticksOf("t")).map(it -> it / 3_600).containsExactly(1L, 2L, 3L, 4L, 6L);
  }

  @Test
  void idleKeysMoveAtOnceAndARunningTickKeepsItsOwnLease() {
    addTenants(8);
    String slow = keysOf(1, 2).getFirst();
    length = run -> ofSeconds(run.tenant().id().equals(slow) ? 50 : 0);
    start("a", builder("a").partitions(2));
    advanceTo(61);
    start("b", builder("b").partitions(2));
    advanceTo(62);

    assertThat(keysOf(1, 2).stream().skip(1)).isNotEmpty().allMatch(it -> ownerOf(it).equals("b"));
    advanceTo(109);
    assertThat(ownerOf(slow)).isEqualTo("a");
    advanceTo(111);
    assertThat(ownerOf(slow)).isEqualTo("b");
    table.forEach(it -> assertComplete(it.id()));
    assertThat(started).hasSameSizeAs(done);
    assertThat(log.messages()).isEmpty();
  }

  private List<String> keysOf(int partition, int count) {
    return table.stream()
        .map(Tenant::id)
        .filter(it -> Partitions.partitionOf(it, count) == partition)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopGivesATickItsGraceAlsoAfterItsKeyHasLeft(boolean left) {
    table.add(new Tenant("t"));
    length = _ -> ofMinutes(10);
    JobGroup group = start("a", builder("a").shutdownGrace(ofSeconds(15)));
    advanceTo(61);
    if (left) {
      table.clear();
    }
    advanceTo(110);

    CompletableFuture<Void> stopped = group.stop().toCompletableFuture();
    advanceTo(124);
    assertThat(started.getLast().context().checkAlive()).isTrue();
    assertThat(stopped).isNotDone();
    advanceTo(125);

    assertThat(started.getLast().context().isCancelled()).isTrue();
    assertThat(stopped).isCompleted();
    assertThat(group.statistics().jobs()).isEmpty();
    assertThat(group.statistics().taskStarts()).isOne();
    assertFails(group.refresh(), "is not started");
  }

  @Test
  void groupStartsAgainAfterAStopAndEndsWithItsProvider() {
    addTenants(3);
    JobGroup group = start("a");
    advanceTo(65);
    assertThat(group.stop()).isCompleted();
    advanceTo(130);
    group.start();
    advanceTo(185);
    table.forEach(it -> assertComplete(it.id()));

    cluster.node("a").close();

    assertThat(holder("t0")).isEmpty();
    assertThat(group.statistics().jobs()).isEmpty();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void keyThatLeavesKeepsItsRecordAndCatchesUpWhenItReturns() {
    table.add(new Tenant("t"));
    length = run -> ofSeconds(run.context().tickTime().getEpochSecond() == 60 ? 50 : 0);
    JobGroup group = start("a");
    advanceTo(61);

    table.clear();
    advanceTo(250);
    assertThat(ticksOf("t")).containsExactly(60L);
    assertThat(holder("t")).isEmpty();
    assertThat(group.statistics().sourceEmptied()).isTrue();

    table.add(new Tenant("t"));
    advanceTo(265);
    assertComplete("t");
    assertThat(group.statistics().sourceEmptied()).isFalse();
  }

  @Test
  void retireWorksOnAnyInstanceOnceTheSourceOmitsTheKey() {
    addTenants(20);
    JobGroup first = start("a");
    start("b");
    String key = awaitKeyOf("b");

    assertFails(first.retire(key), "the source still lists it");
    assertThat(checkpoint(key)).isPresent();

    table.remove(new Tenant(key));
    CompletionStage<Void> retired = first.retire(key);
    advanceTo(71);
    assertThat(retired).isCompleted();
    advanceTo(200);
    assertThat(checkpoint(key)).isEmpty();
    table.forEach(it -> assertComplete(it.id()));
  }

  @Test
  void retireDeletesThePauseAndThePositionToo() {
    addTenants(2);
    JobGroup group = builder("a").startAsync((_, context) -> context.checkpoint().saveAsync("7"));
    advanceTo(65);
    var _ = Jobs.of(observer).pause(name + "/t0", "ann");
    advanceTo(70);
    List<String> state = List.of("t0", "t0/pause", "t0/position");
    assertThat(state).allMatch(it -> checkpoint(it).isPresent());

    table.removeFirst();
    assertThat(group.retire("t0")).isCompleted();

    assertThat(state).allMatch(it -> checkpoint(it).isEmpty());
    assertThat(checkpoint("t1/position")).isPresent();
  }

  @Test
  void pausedKeysStayPausedThroughAMoveAndCatchUpAtTheirResume() {
    addTenants(20);
    JobGroup first = start("a");
    advanceTo(65);
    var _ = Jobs.of(observer).pauseAll(name + "/", "ann");
    advanceTo(70);
    start("b");
    first.close();
    advanceTo(250);
    assertThat(started).hasSize(20);

    var _ = Jobs.of(observer).resumeAll(name + "/");
    advanceTo(260);

    table.forEach(it -> assertComplete(it.id()));
  }

  private String awaitKeyOf(String node) {
    advanceTo(65);
    return table.stream()
        .map(Tenant::id)
        .filter(it -> ownerOf(it).equals(node))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void instanceWithAnOlderListDoesNotRecreateARetiredKey() {
    addTenants(20);
    JobGroup first = start("a");
    start("b");
    String key = awaitKeyOf("a");
    breakSource("b");
    table.remove(new Tenant(key));
    assertThat(first.retire(key)).isCompleted();

    first.close();
    advanceTo(200);
    assertThat(checkpoint(key)).isEmpty();
    sources.clear();
    advanceTo(250);

    assertThat(checkpoint(key)).isEmpty();
    assertThat(holder(key)).isEmpty();
    assertThat(ticksOf(key)).containsExactly(60L);
    table.forEach(it -> assertComplete(it.id()));
  }

  @Test
  void retireFailsWhileTheHolderCannotReadTheSource() {
    addTenants(20);
    JobGroup first = start("a");
    start("b");
    String key = awaitKeyOf("b");
    breakSource("b");
    table.remove(new Tenant(key));

    CompletionStage<Void> retired = first.retire(key);
    advanceTo(100);

    assertFails(retired, "still has a holder");
    assertThat(checkpoint(key)).isPresent();
  }

  @Test
  void failingKeysAreNamedAndMoveNoPartition() {
    addTenants(8);
    List<String> shared = keysOf(0, 2);

    String alone = keysOf(1, 2).getFirst();
    table.removeIf(it -> !shared.contains(it.id()) && !it.id().equals(alone));
    List<String> broken = new ArrayList<>(List.of(shared.getFirst()));
    failure = run -> broken.contains(run.tenant().id()) ? new IOException("bad row") : null;
    List<JobGroup> groups =
        Stream.of("a", "b").map(it -> start(it, builder(it).partitions(2))).toList();
    advanceTo(5);
    List<LeaseEvent> moves = new ArrayList<>();
    var _ = observer.inspector().watchPrefix(name + ".group/", moves::add);
    time.runDue();
    moves.clear();

    advanceTo(200);
    assertThat(groups).flatMap(it -> it.statistics().failingKeys()).isEqualTo(broken);
    broken.add(alone);
    advanceTo(400);

    assertThat(groups).flatMap(it -> it.statistics().failingKeys()).hasSameElementsAs(broken);
    assertThat(groups.stream().mapToLong(it -> it.statistics().taskFailures()).sum())
        .isEqualTo(started.size() - done.size());
    assertThat(moves).isEmpty();
    shared.stream().skip(1).forEach(this::assertComplete);
  }

  @Test
  void keyWhoseLeaseIsRefusedIsNamedButAnOutageOfTheStoreNamesNone() {
    addTenants(3);
    WithdrawnRights rights = new WithdrawnRights();
    rights.denying = true;
    LeaseProvider node = cluster.node("a");
    LeaseProvider limited =
        new ForwardingProvider(node) {
          @Override
          public Lease lease(LeaseSettings settings) {
            return (settings.name().endsWith("/t1") ? rights.on(node) : node).lease(settings);
          }
        };
    JobGroup group =
        start(
            "a",
            JobGroup.builder(limited, LeaseSettings.of(name, "a", TTL), () -> table, Tenant::id)
                .schedule(Tenant::schedule));
    advanceTo(65);
    assertThat(ticksOf("t1")).isEmpty();
    assertThat(group.statistics().failingKeys()).containsExactly("t1");

    rights.denying = false;
    advanceTo(245);
    assertThat(ticksOf("t1")).endsWith(240L);
    assertThat(group.statistics().failingKeys()).isEmpty();

    cluster.disconnect("a");
    advanceTo(300);
    assertThat(group.statistics().failingKeys()).isEmpty();
  }

  @Test
  void ticksThatAllFailOnOneHostRunOnAnother() {
    addTenants(500);
    start("a");
    start("b");
    advanceTo(65);

    failure = run -> run.node().equals("a") ? new IOException("no route") : null;
    advanceTo(179);

    table.forEach(it -> assertComplete(it.id()));
  }

  @Test
  void badOptionsAreRejectedImmediately() {
    var settings = LeaseSettings.of(name, "a", TTL);
    assertThatThrownBy(
            () -> JobGroup.builder(observer, settings, () -> table, Tenant::id).build((_, _) -> {}))
        .hasMessageContaining("has no schedule");
    assertThatThrownBy(() -> builder("a").partitions(0)).hasMessageContaining("from 1 to 16384");
    assertThatThrownBy(() -> builder("a").timeout(Duration.ZERO)).hasMessageContaining("timeout");
    assertThatThrownBy(() -> builder("a").refreshInterval(Duration.ZERO))
        .hasMessageContaining("refreshInterval");
    assertThatThrownBy(() -> Schedule.every(Duration.ZERO)).hasMessageContaining("period");
  }
}
