package com.example.reports;

import io.leasehold.singleton.SingletonContext;
import io.leasehold.spring.FencedTransactions;
import java.sql.Timestamp;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

@Service
class ReportService {
  private final FencedTransactions fenced;
  private final JdbcTemplate jdbc;

  ReportService(FencedTransactions fenced, JdbcTemplate jdbc) {
    this.fenced = fenced;
    this.jdbc = jdbc;
  }

  public void write(SingletonContext context) throws InterruptedException {
    fenced.runInTransaction("report", context.fencingToken(), () -> writePages(context));
  }

  private void writePages(SingletonContext context) throws InterruptedException {
    for (int page = 1; page <= 3; page++) {
      Thread.sleep(100); // your work
      jdbc.update("insert into reports values (?, ?)", Timestamp.from(context.tickTime()), page);
    }
  }
}
