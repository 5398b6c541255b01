package com.example.shop;

import io.leasehold.singleton.SingletonContext;
import io.leasehold.spring.FencedTransactions;
import java.time.*;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

@Service
class Invoices {
  record Subscription(long customer, String email, int cents) {}

  private final FencedTransactions fenced;
  private final JdbcClient jdbc;
  private final Outbox outbox;

  Invoices(FencedTransactions fenced, JdbcClient jdbc, Outbox outbox) {
    this.fenced = fenced;
    this.jdbc = jdbc;
    this.outbox = outbox;
  }

  void writeAll(SingletonContext context) {
    var tick = context.tickTime().atOffset(ZoneOffset.UTC); // the same in every attempt
    String unbilled =
        """
        select * from subscriptions s where not exists
          (select from invoices where customer = s.customer and tick = ?) order by customer
        """;
    for (var due : jdbc.sql(unbilled).param(tick).query(Subscription.class).list()) {
      if (!context.checkAlive()) {
        return; // A cancelled tick is not done, and runs again.
      }
      fenced.runInTransaction("billing", context.fencingToken(), () -> write(due, tick));
    }
  }

  private void write(Subscription due, OffsetDateTime tick) {
    String insert = "insert into invoices values (?, ?, ?) on conflict do nothing";
    if (jdbc.sql(insert).params(due.customer(), tick, due.cents()).update() == 1) {
      outbox.add("invoice " + due.customer() + " " + tick, due.email(), "Your invoice is ready");
    }
  }
}
