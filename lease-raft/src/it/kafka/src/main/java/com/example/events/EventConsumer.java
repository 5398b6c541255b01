package com.example.events;

import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.PartitionTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public class EventConsumer implements PartitionTask {
  private static final String TOPIC = "events";

  private final Consumer<ConsumerRecord<String, String>> handler;
  private final Map<String, Object> config;

  public EventConsumer(
      Map<String, Object> kafka, Consumer<ConsumerRecord<String, String>> handler) {
    this.handler = handler;
    config = new HashMap<>(kafka);
    config.put("group.id", "event-consumer"); // each handler of the topic needs its own
    config.put("isolation.level", "read_committed");
    config.put("enable.auto.commit", false);
    config.put("auto.offset.reset", "earliest");
    config.put("max.poll.records", 10); // a graceful stop waits for these
    config.putIfAbsent("default.api.timeout.ms", 5_000);
  }

  @Override
  public void run(PartitionContext context) {
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(config, text, text)) {
      int count = consumer.partitionsFor(TOPIC).size();
      if (count != context.count()) {
        throw new IllegalStateException(TOPIC + " has " + count + " partitions; use that count");
      }
      consumer.assign(List.of(new TopicPartition(TOPIC, context.partition())));
      while (context.checkAlive()) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          if (!context.isHeld()) {
            return; // the lease is lost, so the successor repeats this poll
          }
          handler.accept(record);
        }
        consumer.commitSync(); // also when idle, or the offset would expire
      }
    }
  }
}
