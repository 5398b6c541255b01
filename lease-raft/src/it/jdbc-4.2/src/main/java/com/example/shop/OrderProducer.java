package com.example.shop;

import static java.util.Objects.requireNonNull;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderProducer {
  private final JdbcTemplate jdbc;

  OrderProducer(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  /** Returns the new order's number. The lock on the partition's counter orders the commits. */
  @Transactional
  public long place(int part) {
    String increment = "update counters set seq = seq + 1 where part = ? returning seq";
    long seq = requireNonNull(jdbc.queryForObject(increment, Long.class, part));
    jdbc.update("insert into orders (part, seq) values (?, ?)", part, seq);
    return seq;
  }
}
