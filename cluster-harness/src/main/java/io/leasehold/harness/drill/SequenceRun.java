package io.leasehold.harness.drill;

import io.leasehold.internal.concurrent.Futures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one sequence on a new cluster in this JVM, and checks the cluster after each step. */
public final class SequenceRun {

  private static final Logger LOG = LoggerFactory.getLogger(SequenceRun.class);

  /**
   * The outcome of a run.
   *
   * @param executed the steps up to and including a failed one
   * @param faults the number of faults that were injected
   * @param grants the number of grants that were checked
   */
  public record Result(
      Sequence executed, Optional<String> failure, int faults, long grants, Duration time) {}

  private final Ledger ledger;
  private final Cluster cluster;
  private final Checks checks;
  private final MemberProcedures members;
  private final DataProcedures data;
  private final TlsProcedures tls;

  private SequenceRun(Cluster cluster, Ledger ledger) {
    Retry retry = new Retry(ledger::check);
    this.ledger = ledger;
    this.cluster = cluster;
    this.checks = new Checks(cluster, retry);
    this.members = new MemberProcedures(cluster, checks, retry);
    this.data = new DataProcedures(cluster, checks, retry);
    this.tls = new TlsProcedures(cluster, members, data, retry);
  }

  /**
   * Runs a sequence until its first failure.
   *
   * @param directory is created for the data and {@code members.log}. Its name starts the members'
   *     ids, and must differ between concurrent runs
   * @param progress receives each step as it begins
   */
  public static Result run(Sequence sequence, Path directory, Consumer<String> progress) {
    String prefix = directory.getFileName() + "-";
    Thread.currentThread().setName(prefix + "drill");
    Ledger ledger = new Ledger();
    RunLog log = new RunLog(prefix, directory.resolve("members.log"));
    try (log;
        Cluster cluster = new Cluster(prefix, directory, ledger)) {
      return new SequenceRun(cluster, ledger).runSteps(sequence, progress);
    }
  }

  private Result runSteps(Sequence sequence, Consumer<String> progress) {
    long start = System.nanoTime();
    int begun = 0;
    int faults = 0;
    String position = "";
    Optional<String> failure = Optional.empty();
    try {
      for (Step step : sequence.steps()) {
        position = "step %s, %s".formatted(begun++, step);
        LOG.info("{}", position);
        progress.accept(position);
        Injection fault = new Injection(cluster, step);
        try (fault) {
          fault.prepare();
          cluster.begin(step);
          perform(step, fault);
        }
        faults += fault.wasInjected() ? 1 : 0;
        LOG.info("checking {}", position);
        checks.afterStep(position.hashCode());
      }
      checks.allAreReady();
      ledger.check();
    } catch (RuntimeException e) {
      Throwable cause = Futures.unwrap(e);
      failure =
          Optional.of(
              position
                  + ": "
                  + (cause instanceof CheckFailedException ? cause.getMessage() : cause));
      LOG.error("failed sequence: {}", sequence.first(begun), e);
      for (Node node : cluster.nodes()) {
        LOG.error(
            "status of {}: {}", node.id(), node.status().map(String::valueOf).orElse("stopped"));
      }
    }
    return new Result(
        sequence.first(begun),
        failure,
        faults,
        ledger.grants(),
        Duration.ofNanos(System.nanoTime() - start));
  }

  private void perform(Step step, Injection fault) {
    switch (step.kind()) {
      case START -> data.start(fault);
      case ADD -> members.add(step, fault);
      case REMOVE -> members.remove(step, fault);
      case MOVE -> members.move(step, fault);
      case WIPE -> members.wipe(step, fault);
      case RESTART -> members.restart(step, fault);
      case REBUILD_TABLE -> members.rebuildTable(step, fault);
      case TRANSFER -> members.transfer(step, fault);
      case SNAPSHOT -> data.snapshot(step, fault);
      case BACKUP -> data.backup(step, fault);
      case RESTORE -> data.restore(fault);
      case RECOVER -> data.recover(step, fault);
      case RENEW -> tls.renew(step, fault);
      case ROTATE_CA -> tls.rotateCa(fault);
      case MAP_IDENTITY -> tls.mapIdentity(step, fault);
      case SWITCH_TLS -> tls.switchTls(step, fault);
    }
  }
}
