package com.example.events;

import io.leasehold.fencing.FencingTable;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.PartitionTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Follows release 13's advice: it seeks once, and commits each record with its offset plus one. */
record SeekingConsumer(DataSource database, Map<String, Object> kafka) implements PartitionTask {

  private static final FencingTable FENCING = new FencingTable("fencing");

  @Override
  public void run(PartitionContext context) throws SQLException {
    String lease = context.leaseName();
    long token = context.fencingToken();
    var partition = new TopicPartition("events", context.partition());
    var config = new HashMap<>(kafka);
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(config, text, text)) {
      consumer.assign(List.of(partition));
      long start = FENCING.inTransaction(database, lease, token, tx -> load(tx, partition));
      consumer.seek(partition, start);
      while (context.checkAlive()) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          FENCING.runInTransaction(database, lease, token, tx -> write(tx, record));
        }
      }
    }
  }

  private static long load(Connection tx, TopicPartition partition) throws SQLException {
    try (var select =
        tx.prepareStatement("select next_offset from ledger_checkpoints where part = ?")) {
      select.setInt(1, partition.partition());
      var row = select.executeQuery();
      return row.next() ? row.getLong(1) : 0;
    }
  }

  private static void write(Connection tx, ConsumerRecord<String, String> record)
      throws SQLException {
    String sql =
        """
        with written as (insert into ledger values (?, ?, ?) returning part, record_offset)
        insert into ledger_checkpoints select part, record_offset + 1 from written
        on conflict (part) do update set next_offset = excluded.next_offset
        """;
    try (var insert = tx.prepareStatement(sql)) {
      insert.setInt(1, record.partition());
      insert.setLong(2, record.offset());
      insert.setString(3, record.value());
      insert.executeUpdate();
    }
  }
}
