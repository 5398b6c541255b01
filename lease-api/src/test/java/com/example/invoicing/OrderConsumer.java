package com.example.invoicing;

import io.leasehold.fencing.FencingTable;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.PartitionTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

public class OrderConsumer implements PartitionTask {
  private final FencingTable fencing = new FencingTable("fencing");
  private final DataSource database;

  public OrderConsumer(DataSource database) {
    this.database = database;
  }

  @Override
  public void run(PartitionContext context) throws SQLException, InterruptedException {
    int part = context.partition();
    while (context.checkAlive()) {
      boolean found =
          fencing.inTransaction(
              database,
              context.leaseName(),
              context.fencingToken(),
              tx -> writeBatch(tx, part, loadCheckpoint(tx, part)));
      if (!found) {
        context.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private static long loadCheckpoint(Connection tx, int part) throws SQLException {
    try (var select = tx.prepareStatement("select seq from checkpoints where part = ?")) {
      select.setInt(1, part);
      var row = select.executeQuery();
      if (row.next()) {
        return row.getLong(1);
      }
    }
    update(tx, "insert into checkpoints (seq, part) values (?, ?)", 0, part);
    return 0;
  }

  private static boolean writeBatch(Connection tx, int part, long checkpoint) throws SQLException {
    long last = checkpoint;
    String next = "select seq from orders where seq > ? and part = ? order by seq limit 100";
    try (var select = tx.prepareStatement(next)) {
      select.setLong(1, checkpoint);
      select.setInt(2, part);
      var orders = select.executeQuery();
      while (orders.next()) {
        last = orders.getLong(1);
        update(tx, "insert into invoices (seq, part) values (?, ?)", last, part); // your work
      }
    }
    update(tx, "update checkpoints set seq = ? where part = ?", last, part);
    return last > checkpoint;
  }

  private static void update(Connection tx, String sql, long seq, int part) throws SQLException {
    try (var statement = tx.prepareStatement(sql)) {
      statement.setLong(1, seq);
      statement.setInt(2, part);
      statement.executeUpdate();
    }
  }
}
