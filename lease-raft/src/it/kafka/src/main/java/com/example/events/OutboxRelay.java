package com.example.events;

import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class OutboxRelay implements SingletonTask {
  private static final String NAME = "outbox-relay";
  private static final String TOPIC = "events";
  private static final TopicPartition POSITION = new TopicPartition(TOPIC, 0);

  private final DataSource database;
  private final Map<String, Object> config;

  public OutboxRelay(DataSource database, Map<String, Object> kafka) {
    this.database = database;
    config = new HashMap<>(kafka);
    config.put("transactional.id", NAME); // the same on all instances
    config.put("group.id", NAME); // this group's offset is the last published seq
    config.put("enable.auto.commit", false);
    config.putIfAbsent("max.block.ms", 5_000);
    config.putIfAbsent("default.api.timeout.ms", 5_000);
  }

  @Override
  public void run(SingletonContext context) throws SQLException, InterruptedException {
    var text = new StringDeserializer();
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    try (var group = new KafkaConsumer<>(config, text, text)) {
      producer.initTransactions(); // fences all earlier producers, so read only after it
      var stored = group.committed(Set.of(POSITION)).get(POSITION);
      if (stored == null) {
        throw new IllegalStateException(NAME + " has no position; set the last published seq");
      }
      long position = stored.offset();
      while (context.checkAlive()) {
        producer.beginTransaction();
        long last = sendBatch(producer, position);
        var offsets = Map.of(POSITION, new OffsetAndMetadata(last));
        producer.sendOffsetsToTransaction(offsets, group.groupMetadata());
        producer.commitTransaction(); // also when idle, or the position would expire
        if (last == position) {
          context.sleep(Duration.ofSeconds(1));
        }
        position = last;
      }
    } finally {
      producer.close(Duration.ofSeconds(5)); // close() has no timeout
    }
  }

  private long sendBatch(Producer<String, String> producer, long position) throws SQLException {
    String next = "select seq, event_key, payload from outbox where seq > ? order by seq limit 100";
    try (var connection = database.getConnection();
        var select = connection.prepareStatement(next)) {
      select.setQueryTimeout(5);
      select.setLong(1, position);
      var rows = select.executeQuery();
      long last = position;
      while (rows.next()) {
        last++;
        if (rows.getLong(1) != last) {
          throw new IllegalStateException("The outbox lacks seq " + last + "; leave no gaps");
        }
        var record = new ProducerRecord<>(TOPIC, rows.getString(2), rows.getString(3));
        record.headers().add("seq", Long.toString(last).getBytes(StandardCharsets.UTF_8));
        // If a send fails, the commit throws.
        if (producer.send(record).isDone()) {
          break; // Kafka may be down, and each further send would wait for its timeout
        }
      }
      return last;
    }
  }
}
