package com.example.shop;

import io.leasehold.partition.*;
import io.leasehold.spring.FencedTransactions;
import java.time.Duration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

@Component
class OrderConsumer implements PartitionTask {
  private final FencedTransactions fenced;
  private final JdbcTemplate jdbc;
  private final InvoiceRepository invoices;

  OrderConsumer(FencedTransactions fenced, JdbcTemplate jdbc, InvoiceRepository invoices) {
    this.fenced = fenced;
    this.jdbc = jdbc;
    this.invoices = invoices;
  }

  @Override
  public void run(PartitionContext context) throws InterruptedException {
    while (context.checkAlive()) {
      boolean found =
          fenced.inTransaction(
              context.leaseName(), context.fencingToken(), () -> writeBatch(context.partition()));
      if (!found) {
        context.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private boolean writeBatch(int part) {
    var stored = jdbc.queryForList("select seq from checkpoints where part = ?", Long.class, part);
    if (stored.isEmpty()) {
      jdbc.update("insert into checkpoints (part, seq) values (?, 0)", part);
      return true;
    }
    String next = "select seq from orders where part = ? and seq > ? order by seq limit 100";
    var orders = jdbc.queryForList(next, Long.class, part, stored.get(0));
    for (long seq : orders) {
      invoices.save(new Invoice(part, seq)); // your work
      jdbc.update("update checkpoints set seq = ? where part = ?", seq, part);
    }
    return !orders.isEmpty();
  }
}
