package com.example.shop;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;

@Repository
class InvoiceRepository {
  private final JdbcTemplate jdbc;

  InvoiceRepository(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  void save(Invoice invoice) {
    jdbc.update("insert into invoices (part, seq) values (?, ?)", invoice.part(), invoice.seq());
  }
}
