package com.example.billing;

import io.leasehold.singleton.SingletonContext;
import java.io.IOException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The job. An interrupt would roll back the invoices, but not the charges. */
@Service
class Invoices {

  static final int CUSTOMERS = 6;

  private final JdbcTemplate jdbc;
  private final Partner partner;

  Invoices(JdbcTemplate jdbc, Partner partner) {
    this.jdbc = jdbc;
    this.partner = partner;
  }

  @Transactional
  public void chargeAll(SingletonContext context) throws IOException, InterruptedException {
    long tick = context.tickTime().getEpochSecond();
    for (int customer = 1; customer <= CUSTOMERS; customer++) {
      partner.post("charges", tick + "-" + customer);
      jdbc.update("insert into invoices values (?, ?)", tick, customer);
    }
  }
}
