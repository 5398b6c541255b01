package com.example.billing;

import io.leasehold.fencing.FencingTable;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.PartitionTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.stereotype.Component;

/**
 * The mistake: a repository inside a plain fenced transaction, where it uses another connection.
 */
@Component
@Primary
@Profile("unfenced")
class UnfencedConsumer implements PartitionTask {
  private final FencingTable fencing = new FencingTable("fencing");
  private final DataSource database;
  private final InvoiceRepository invoices;

  UnfencedConsumer(DataSource database, InvoiceRepository invoices) {
    this.database = database;
    this.invoices = invoices;
  }

  @Override
  public void run(PartitionContext context) throws SQLException, InterruptedException {
    int part = context.partition();
    while (context.checkAlive()) {
      long token = context.fencingToken();
      if (!fencing.inTransaction(database, context.leaseName(), token, tx -> write(tx, part))) {
        context.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private boolean write(Connection tx, int part) {
    var jdbc = new JdbcTemplate(new SingleConnectionDataSource(tx, true));
    jdbc.update("insert into checkpoints values (?, 0) on conflict do nothing", part);
    String next =
        """
        select orders.seq from orders join checkpoints using (part)
        where part = ? and orders.seq > checkpoints.seq order by 1 limit 100
        """;
    var orders = jdbc.queryForList(next, Long.class, part);
    for (long seq : orders) {
      invoices.save(new Invoice(part, seq));
      jdbc.update("update checkpoints set seq = ? where part = ?", seq, part);
    }
    return !orders.isEmpty();
  }
}
