package com.example.billing;

import static com.example.billing.BillingApplication.PARTITIONS;
import static com.example.billing.BillingApplication.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.billing.FakePartner.Call;
import com.example.billing.FakePartner.Hold;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Each stop and each move arrives while the partner holds a call in the middle of a step. */
final class RollingDeploymentIT {

  private static final int DEPLOYMENTS = Integer.getInteger("deployments", 3);
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final List<String> QUEUES = List.of("mails", "parcels");

  private final Postgres database;
  private final FakePartner partner;
  private final Instances instances;
  private final List<CompletableFuture<String>> deposits = new ArrayList<>();

  RollingDeploymentIT(@TempDir Path directory, @TempDir Path databaseDirectory) throws Exception {
    database = Postgres.start(databaseDirectory);
    database.execute(Files.readString(Path.of("src/main/resources/tables.sql")));
    partner = new FakePartner();
    instances = new Instances(directory, database, partner);
  }

  @AfterEach
  void stop(TestInfo test) throws Exception {
    try (database;
        partner;
        instances) {
      String log = test.getTestMethod().orElseThrow().getName() + ".log";
      Files.writeString(Path.of("target", log), instances.output());
    }
  }

  @Test
  void aTransactionalJobFinishesItsTickAtSigterm() throws Exception {
    instances.startMembers(List.of("n1"));
    Hold queues = holdQueuesOf("n1");
    Hold charge = holdFourthChargeOf("n1");

    JavaProcess stopping = sigterm("n1");
    queues.release();
    charge.release();
    awaitCondition("the exit", () -> !stopping.isAlive());

    String tick = charge.held().get(0).item().replace("-4", "");
    assertThat(database.numbers("select customer from invoices where tick = " + tick))
        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
  }

  @Test
  void deploymentsAndAJoiningInstanceLoseAndRepeatNothing() throws Exception {
    instances.startMembers(MEMBERS);
    String holder = holderAfter(0);
    long firstTick = latestTick();

    for (int deployment = 0; deployment < DEPLOYMENTS; deployment++) {
      List<String> old = new ArrayList<>(MEMBERS);
      while (!old.isEmpty()) {
        String id = old.contains(holder) ? holder : old.get(0);
        old.remove(id);
        stopDuringWork(id, id.equals(holder));
        int charges = partner.calls("charges").size();
        instances.start(id);
        holder = holderAfter(charges);
      }
    }
    joinDuringWork("n4");

    assertEachEffectOnce(firstTick);
  }

  private void stopDuringWork(String id, boolean holdsJob) throws Exception {
    Hold queues = holdQueuesOf(id);
    Hold deposit = holdDepositOf(id);
    deposits.add(instances.deposit(MEMBERS.get((MEMBERS.indexOf(id) + 1) % MEMBERS.size())));
    List<Hold> tasks = holdsJob ? List.of(queues, holdFourthChargeOf(id)) : List.of(queues);

    JavaProcess stopping = sigterm(id);
    tasks.forEach(Hold::release);
    awaitCondition(
        "the web server's stop", () -> stopping.output().contains("Commencing graceful shutdown"));
    deposit.release();
    awaitCondition("the exit", () -> !stopping.isAlive());
    awaitCondition("the deposits", () -> deposits.stream().allMatch(CompletableFuture::isDone));
    System.out.println("Stopped " + id + (holdsJob ? " in a tick" : ""));
  }

  private void joinDuringWork(String id) throws Exception {
    for (String member : MEMBERS) {
      holdQueuesOf(member).release(); // each has its share again
    }
    Hold queues = partner.hold(call -> QUEUES.contains(call.kind()));
    feedUntil(() -> queues.held().size() >= QUEUES.size() * PARTITIONS);
    Hold deposit = holdDepositOf(MEMBERS.get(0));
    List<Integer> before = cancellations(instances.output());

    instances.start(id);
    deposits.add(instances.deposit(id));
    awaitCondition("the moves", () -> eachGrew(before, cancellations(instances.output())));
    queues.release();
    deposit.release();

    holdQueuesOf(id).release();
  }

  /** Sends SIGTERM, and waits until the instance has asked its tasks to stop. */
  private JavaProcess sigterm(String id) throws Exception {
    JavaProcess process = instances.process(id);
    List<Integer> before = cancellations(process.output());
    process.signal("TERM");
    awaitCondition("the tasks' stop", () -> eachGrew(before, cancellations(process.output())));
    return process;
  }

  /** Counts the cancelled tasks of each queue. */
  private static List<Integer> cancellations(String output) {
    return QUEUES.stream().map(queue -> output.split("Stopping " + queue, -1).length - 1).toList();
  }

  private static boolean eachGrew(List<Integer> before, List<Integer> after) {
    return IntStream.range(0, before.size()).allMatch(i -> after.get(i) > before.get(i));
  }

  private Hold holdQueuesOf(String id) {
    Hold hold = partner.hold(call -> QUEUES.stream().anyMatch(queue -> call.is(id, queue)));
    feedUntil(() -> hold.held().stream().map(Call::kind).toList().containsAll(QUEUES));
    return hold;
  }

  private Hold holdFourthChargeOf(String id) {
    Hold hold = partner.hold(call -> call.is(id, "charges") && call.item().endsWith("-4"));
    awaitCondition("a tick on " + id, () -> !hold.held().isEmpty());
    return hold;
  }

  private Hold holdDepositOf(String id) {
    Hold hold = partner.hold(call -> call.is(id, "deposits"));
    deposits.add(instances.deposit(id));
    awaitCondition("a deposit on " + id, () -> !hold.held().isEmpty());
    return hold;
  }

  /** Adds three rows to every partition of both queues, once a second. */
  private void feedUntil(Callable<Boolean> done) {
    String rows = "select n % " + PARTITIONS + " from generate_series(1, " + 3 * PARTITIONS + ") n";
    await("running batches")
        .atMost(JavaProcess.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          for (String queue : QUEUES) {
            database.execute("insert into " + queue + " (part) " + rows);
          }
          return done.call();
        });
  }

  /** Returns the job's holder, once the partner has more than that many charges. */
  private String holderAfter(int charges) {
    awaitCondition("a tick", () -> partner.calls("charges").size() > charges);
    return latestCharge().instance();
  }

  private Call latestCharge() {
    List<Call> charges = partner.calls("charges");
    return charges.get(charges.size() - 1);
  }

  private long latestTick() {
    return tickOf(latestCharge().item());
  }

  private static long tickOf(String charge) {
    return Long.parseLong(charge.substring(0, charge.indexOf('-')));
  }

  private void assertEachEffectOnce(long firstTick) throws SQLException {
    long lastTick = latestTick();
    awaitCondition("a later tick", () -> latestTick() > lastTick);
    awaitLastBatches();
    List<String> statuses = deposits.stream().map(CompletableFuture::join).toList();
    List<String> charges =
        LongStream.iterate(firstTick, tick -> tick <= lastTick, tick -> tick + PERIOD.toSeconds())
            .boxed()
            .flatMap(
                tick -> IntStream.rangeClosed(1, Invoices.CUSTOMERS).mapToObj(n -> tick + "-" + n))
            .toList();

    SoftAssertions softly = new SoftAssertions();
    softly
        .assertThat(partner.items("charges"))
        .as("charges")
        .filteredOn(charge -> firstTick <= tickOf(charge) && tickOf(charge) <= lastTick)
        .isEqualTo(charges);
    softly
        .assertThat(database.numbers("select tick from invoices"))
        .as("invoices")
        .filteredOn(tick -> firstTick <= tick && tick <= lastTick)
        .containsExactlyInAnyOrderElementsOf(charges.stream().map(it -> tickOf(it)).toList());
    for (String queue : QUEUES) {
      long rows = database.numbers("select last_value from " + queue + "_id_seq").get(0);
      softly
          .assertThat(partner.items(queue))
          .as(queue)
          .containsExactlyInAnyOrderElementsOf(
              LongStream.rangeClosed(1, rows).mapToObj(Long::toString).toList());
      System.out.println(rows + " " + queue + ", " + partner.items(queue).size() + " calls");
    }
    softly.assertThat(statuses).as("statuses of the deposits").containsOnly("200");
    softly
        .assertThat(database.numbers("select balance from account"))
        .as("balance")
        .containsExactly((long) statuses.size());
    System.out.println(charges.size() + " charges, " + statuses.size() + " deposits");
    softly.assertAll();
  }

  /** A parcel leaves its table before its call, so only a later batch proves that one has ended. */
  private void awaitLastBatches() throws SQLException {
    for (String queue : QUEUES) {
      awaitCondition("an empty table", () -> database.numbers("table " + queue).isEmpty());
      String insert =
          "insert into %s (part) select generate_series(0, %s) returning id"
              .formatted(queue, PARTITIONS - 1);
      List<String> last = database.numbers(insert).stream().map(Object::toString).toList();
      awaitCondition("the last " + queue, () -> partner.items(queue).containsAll(last));
    }
  }

  private static void awaitCondition(String name, Callable<Boolean> condition) {
    await(name).atMost(JavaProcess.TIMEOUT).until(condition);
  }
}
