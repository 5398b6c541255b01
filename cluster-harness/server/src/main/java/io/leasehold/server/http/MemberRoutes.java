package io.leasehold.server.http;

import io.leasehold.server.wire.DigestView;
import io.leasehold.server.wire.SnapshotAnswer;
import io.leasehold.server.wire.StatusView;
import io.leasehold.server.wire.ToleranceView;
import io.leasehold.server.wire.TransferAnswer;
import io.leasehold.store.Member;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.protocol.Work;

/** The routes that need a replica. Confined to the event loop. */
final class MemberRoutes {

  private final MemberControl member;
  private final BackupSender backups;
  private final HttpAdmission admission;

  MemberRoutes(MemberControl member, HttpAdmission admission) {
    this.admission = admission;
    this.member = member;
    this.backups = member.backupSender();
  }

  private MemberControl forCaller(Exchange exchange) {
    return member.onBehalfOf(member.auditLog().forHttpClient(exchange.describeCaller()));
  }

  void status(Exchange exchange) {
    switch (exchange.query("tolerance").getOrDefault("tolerance", "false")) {
      case "false" -> exchange.answer(StatusView.of(member.status()));
      case "true" ->
          admission.run(
              exchange,
              Work.TOLERANCE_CHECK,
              () ->
                  exchange.onSuccess(
                      member.failureTolerance(),
                      tolerance ->
                          exchange.answer(
                              ToleranceView.of(StatusView.of(member.status()), tolerance))));
      default -> throw Refusal.invalid("tolerance", "tolerance must be true or false");
    }
  }

  void transfer(Exchange exchange) {
    exchange.query();
    exchange.onSuccess(
        forCaller(exchange).transferLeadership(exchange.fields("to").text("to")),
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
        forCaller(exchange).addMember(added).thenApply(_ -> member.status()),
        status -> exchange.answer(StatusView.of(status)));
  }

  /**
   * Removes a member. Filters it out of the status in the response, because the local replica may
   * not have applied the removal yet.
   */
  void removeMember(Exchange exchange) {
    exchange.requireNoArguments();
    String removed = exchange.name();
    exchange.onSuccess(
        forCaller(exchange).removeMember(removed).thenApply(_ -> member.status()),
        status -> exchange.answer(StatusView.of(status).without(removed)));
  }

  void snapshot(Exchange exchange) {
    exchange.requireNoArguments();
    exchange.onSuccess(
        forCaller(exchange).snapshot(),
        index -> exchange.answer(new SnapshotAnswer(member.status().node(), index)));
  }

  void backup(Exchange exchange) {
    exchange.query();
    BackupResponse response = new BackupResponse(exchange);
    exchange.then(backups.sendFile(forCaller(exchange)::backup, response), response::finish);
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
