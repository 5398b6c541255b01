package io.leasehold.harness.neighbours;

import io.leasehold.harness.neighbours.Members.Node;
import io.leasehold.harness.process.Patience;
import io.leasehold.internal.concurrent.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The holders and probes of every member, and the admins of the one that is under load. */
final class Bystanders implements AutoCloseable {

  private static final int CALLER_RENEWALS_PER_MEMBER = 10;
  private static final int OTHER_HOLDERS_PER_MEMBER = 2;
  private static final Duration RENEWAL_PERIOD = Bystander.TTL.dividedBy(3);
  private static final Duration CHECK_PERIOD = Duration.ofSeconds(2);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
  private static final Duration HOLDER_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CONFIRM_MAX = Duration.ofSeconds(40);

  private final Members members;
  private final Findings findings;
  private final List<Runner> runners = new ArrayList<>();
  private final AtomicInteger leases = new AtomicInteger();
  private volatile boolean closed;
  private volatile Node target;

  Bystanders(Members members, Findings findings) {
    this.members = members;
    this.findings = findings;
    this.target = members.all().getFirst();
  }

  void start(Secrets secrets) {
    Secrets.Identity holder = secrets.identity(Secrets.BYSTANDER);
    for (Node node : members.all()) {
      Supplier<String> names = () -> "bystander-" + node.id() + "-" + leases.incrementAndGet();
      Supplier<HttpCaller> http = () -> new HttpCaller(node.httpPort(), holder, HOLDER_TIMEOUT);
      for (int i = 0; i < CALLER_RENEWALS_PER_MEMBER; i++) {
        run(new Bystander.CallerRenewal(http.get(), names, findings), RENEWAL_PERIOD);
      }
      for (int i = 0; i < OTHER_HOLDERS_PER_MEMBER; i++) {
        run(new Bystander.NodeRenewal(http.get(), names, findings), CHECK_PERIOD);
        var config = members.config(node, Secrets.BYSTANDER, "bystander");
        run(new Bystander.RemoteHolder(config, names, findings), CHECK_PERIOD);
      }
      for (String path : List.of("/live", "/health")) {
        var kubelet =
            new HttpCaller(
                node.httpPort(),
                new Secrets.Identity("none", holder.tls()),
                Bystander.PROBE_TIMEOUT);
        run(new Bystander.Probe(kubelet, node.id(), path, findings), CHECK_PERIOD);
      }
    }
    Secrets.Identity admin = secrets.identity(Secrets.ADMIN);
    AtomicInteger revoked = new AtomicInteger();
    Bystander.Admin.Attempt overHttp =
        after ->
            Bystander.Admin.overHttp(
                new HttpCaller(target.httpPort(), admin, Bystander.ADMIN_TIMEOUT), after);
    Bystander.Admin.Attempt overClientPort =
        after ->
            Bystander.Admin.overClientPort(
                members.config(target, Secrets.ADMIN, "leasehold-cli-drill"), after);
    run(new Bystander.Admin("HTTP port", overHttp, revoked, findings), RENEWAL_PERIOD);
    run(new Bystander.Admin("client port", overClientPort, revoked, findings), RENEWAL_PERIOD);
  }

  void administer(Node node) {
    target = node;
  }

  /** Waits until every bystander has completed a step, so that no loss is still unnoticed. */
  void confirm() {
    long since = System.nanoTime();
    runners.forEach(runner -> runner.hurry.release());
    Supplier<Optional<Runner>> behind =
        () -> runners.stream().filter(runner -> runner.confirmedNanos - since < 0).findFirst();
    Patience.until(
        "the bystanders",
        CONFIRM_MAX.multipliedBy(2),
        () ->
            Optional.of(true)
                .filter(_ ->
                    behind.get().isEmpty()
                        || !members.all().stream().allMatch(node -> node.process().isAlive())
                        || System.nanoTime() - since > CONFIRM_MAX.toNanos()));
    behind.get().ifPresent(runner -> findings.fail("bystanders without service", runner.failure));
  }

  private void run(Bystander bystander, Duration period) {
    Runner runner = new Runner(bystander, period);
    runners.add(runner);
    Threads.daemons("bystander").newThread(runner).start();
  }

  @Override
  public void close() {
    closed = true;
    runners.forEach(runner -> runner.hurry.release());
  }

  private final class Runner implements Runnable {
    private final Bystander bystander;
    private final Duration period;
    final Semaphore hurry = new Semaphore(0);
    volatile long confirmedNanos = System.nanoTime();
    volatile String failure = "no response";

    Runner(Bystander bystander, Duration period) {
      this.bystander = bystander;
      this.period = period;
    }

    @Override
    public void run() {
      try (bystander) {
        while (!closed) {
          var _ = hurry.tryAcquire(step(), TimeUnit.NANOSECONDS);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private long step() {
      long start = System.nanoTime();
      try {
        bystander.step();
        confirmedNanos = System.nanoTime();
        return period.toNanos() - (confirmedNanos - start);
      } catch (IOException | RuntimeException e) {
        failure = e.toString();
        return RETRY_PAUSE.toNanos();
      }
    }
  }
}
