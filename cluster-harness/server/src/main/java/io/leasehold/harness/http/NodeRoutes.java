package io.leasehold.harness.http;

import io.leasehold.harness.wire.DigestView;
import io.leasehold.harness.wire.HealthView;
import io.leasehold.harness.wire.SnapshotAnswer;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.TransferAnswer;
import io.leasehold.raft.NodeHealth;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What can be asked of the node itself. Confined to the loop. */
final class NodeRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(NodeRoutes.class);

  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  private static final String ZIP = "application/zip";

  private final MemberControl member;
  private final PrometheusMeterRegistry registry;

  NodeRoutes(MemberControl member, PrometheusMeterRegistry registry) {
    this.member = member;
    this.registry = registry;
  }

  void status(Exchange exchange) {
    exchange.query();
    exchange.answer(StatusView.of(member.status()));
  }

  void metrics(Exchange exchange) {
    exchange.query();
    exchange.answer(200, PROMETHEUS, registry.scrape());
  }

  void transfer(Exchange exchange) {
    exchange.query();
    exchange.then(
        member.transferLeadership(exchange.fields("to").text("to")),
        (transferred, failure) -> {
          if (failure != null || transferred == null) {
            exchange.refuse(Refusal.missing(failure));
          } else {
            String leader = member.status().leader().orElse(null);
            exchange.answer(new TransferAnswer(transferred, leader));
          }
        });
  }

  void addMember(Exchange exchange) {
    exchange.query();
    RequestFields fields = exchange.fields("id", "address");
    Member added;
    try {
      added = Member.at(fields.text("id"), fields.text("address"));
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid("address", e.getMessage() == null ? "is invalid" : e.getMessage());
    }
    exchange.then(
        member.addMember(added),
        (unused, failure) -> membersOr(failure, members -> members, exchange));
  }

  void removeMember(Exchange exchange) {
    exchange.query();
    String removed = exchange.name();
    exchange.then(
        member.removeMember(removed),
        (unused, failure) -> membersOr(failure, members -> members.without(removed), exchange));
  }

  private void membersOr(
      @Nullable Throwable failure, UnaryOperator<StatusView> known, Exchange exchange) {
    if (failure != null) {
      exchange.refuse(failure);
    } else {
      exchange.answer(known.apply(StatusView.of(member.status())));
    }
  }

  void snapshot(Exchange exchange) {
    exchange.query();
    exchange.then(
        member.snapshot(),
        (index, failure) -> {
          if (failure != null || index == null) {
            exchange.refuse(Refusal.missing(failure));
          } else {
            exchange.answer(new SnapshotAnswer(member.status().node(), index));
          }
        });
  }

  /** The backup is made in a file first: until it is whole it can still be refused. */
  void backup(Exchange exchange) {
    exchange.query();
    Path folder;
    try {
      folder = Files.createTempDirectory("leasehold-backup-");
    } catch (IOException e) {
      throw Refusal.unavailable(
          "cannot create a temporary directory for the backup: " + e.getMessage());
    }
    Path file = folder.resolve("backup.zip");
    exchange.then(
        member.backup(file).thenApply(index -> BackupReport.read(file).orElseThrow()),
        (report, failure) -> {
          if (failure != null || report == null) {
            delete(folder, file);
            exchange.refuse(Refusal.missing(failure));
          } else {
            describe(report, exchange.response());
            exchange.answer(file, ZIP, () -> delete(folder, file));
          }
        });
  }

  private static void describe(BackupReport report, HttpServerResponse response) {
    if (!response.ended()) {
      response
          .putHeader("Leasehold-Backup-Leases", Long.toString(report.leases()))
          .putHeader("Leasehold-Backup-Index", Long.toString(report.index()))
          .putHeader(
              "Leasehold-Backup-Majority-Confirmed", Boolean.toString(report.majorityConfirmed()));
    }
  }

  private static void delete(Path folder, Path file) {
    try {
      Files.deleteIfExists(file);
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      LOG.warn("cannot delete temporary backup {}", file, e);
    }
  }

  void digest(Exchange exchange) {
    exchange.then(
        member.digestAt(index(exchange.query("at").getOrDefault("at", "0"))),
        (digest, failure) -> {
          if (failure != null || digest == null) {
            exchange.refuse(Refusal.missing(failure));
          } else {
            exchange.answer(DigestView.of(member.status().node(), digest));
          }
        });
  }

  private static long index(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw Refusal.invalid("at", "at must be the index of a log entry");
    }
    return Long.parseLong(text);
  }

  /** 200 when this node can serve, with what is wrong all the same; 503 when it cannot, and why. */
  void health(Exchange exchange) {
    probe(exchange, NodeHealth::serves);
  }

  /** The liveness probe: 503 only if this node needs a restart. */
  void live(Exchange exchange) {
    probe(exchange, found -> !found.needsRestart());
  }

  private void probe(Exchange exchange, Predicate<NodeHealth> passes) {
    exchange.query();
    exchange.then(
        member.health(),
        (found, failure) -> {
          if (failure != null || found == null) {
            exchange.refuse(Refusal.missing(failure));
          } else {
            exchange.answer(passes.test(found) ? 200 : 503, HealthView.of(found));
          }
        });
  }
}
