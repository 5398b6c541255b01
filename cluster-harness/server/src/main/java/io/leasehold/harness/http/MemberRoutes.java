package io.leasehold.harness.http;

import io.leasehold.harness.wire.DigestView;
import io.leasehold.harness.wire.SnapshotAnswer;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.ToleranceView;
import io.leasehold.harness.wire.TransferAnswer;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that need a replica. Confined to the event loop. */
final class MemberRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(MemberRoutes.class);

  private static final String ZIP = "application/zip";

  private final MemberControl member;

  MemberRoutes(MemberControl member) {
    this.member = member;
  }

  void status(Exchange exchange) {
    switch (exchange.query("tolerance").getOrDefault("tolerance", "false")) {
      case "false" -> exchange.answer(StatusView.of(member.status()));
      case "true" ->
          exchange.onSuccess(
              member.failureTolerance(),
              tolerance ->
                  exchange.answer(ToleranceView.of(StatusView.of(member.status()), tolerance)));
      default -> throw Refusal.invalid("tolerance", "tolerance must be true or false");
    }
  }

  void transfer(Exchange exchange) {
    exchange.query();
    exchange.onSuccess(
        member.transferLeadership(exchange.fields("to").text("to")),
        transferred ->
            exchange.answer(
                new TransferAnswer(transferred, member.status().leader().orElse(null))));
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
    exchange.onSuccess(
        member.addMember(added).thenApply(done -> member.status()),
        status -> exchange.answer(StatusView.of(status)));
  }

  /** The local replica may not have applied the removal yet, so the response omits the member. */
  void removeMember(Exchange exchange) {
    exchange.query();
    String removed = exchange.name();
    exchange.onSuccess(
        member.removeMember(removed).thenApply(done -> member.status()),
        status -> exchange.answer(StatusView.of(status).without(removed)));
  }

  void snapshot(Exchange exchange) {
    exchange.query();
    exchange.onSuccess(
        member.snapshot(),
        index -> exchange.answer(new SnapshotAnswer(member.status().node(), index)));
  }

  /** Spools the backup to a file, so that a failure can still become an error response. */
  void backup(Exchange exchange) {
    exchange.query();
    Path directory;
    try {
      directory = Files.createTempDirectory(member.spoolDirectory(), "leasehold-backup-");
    } catch (IOException e) {
      throw Refusal.unavailable(
          "cannot create a directory for the backup: %s; check the disk, or use another member"
              .formatted(e));
    }
    Path file = directory.resolve("backup.zip");
    exchange.then(
        member.backup(file).thenApply(index -> BackupReport.read(file).orElseThrow()),
        (report, failure) -> {
          if (failure != null || report == null) {
            delete(directory, file);
            exchange.refuse(Refusal.missing(failure));
          } else {
            describe(report, exchange.response());
            exchange.answer(file, ZIP, () -> delete(directory, file));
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

  private static void delete(Path directory, Path file) {
    try {
      Files.deleteIfExists(file);
      Files.deleteIfExists(directory);
    } catch (IOException e) {
      LOG.warn("cannot delete temporary backup {}", file, e);
    }
  }

  void digest(Exchange exchange) {
    exchange.onSuccess(
        member.digestAt(index(exchange.query("at").getOrDefault("at", "0"))),
        digest -> exchange.answer(DigestView.of(member.status().node(), digest)));
  }

  private static long index(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw Refusal.invalid("at", "at must be the index of a log entry");
    }
    return Long.parseLong(text);
  }
}
