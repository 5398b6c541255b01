package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.partition.Partitions;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.jdbc.Sql;

@SpringBootTest
@Sql(statements = "delete from fencing")
class OrderConsumerTest {

  @Test
  void orderGetsOneInvoice(@Autowired OrderProducer producer, @Autowired JdbcTemplate jdbc) {
    int part = Partitions.partitionOf("customer-17", 6);
    long seq = producer.place(part);

    String invoices = "select * from invoices where part = ? and seq = ?";
    awaitAsserted(() -> assertThat(jdbc.queryForList(invoices, part, seq)).hasSize(1));
  }
}
