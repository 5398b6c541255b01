package com.example.admit;

import io.leasehold.fencing.FencingTable;
import io.leasehold.singleton.SingletonContext;
import java.sql.Timestamp;
import java.util.concurrent.CancellationException;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class ReportService {
  private final FencingTable fencing = new FencingTable("fencing");
  private final DataSource database;

  ReportService(DataSource database) {
    this.database = database;
  }

  @Transactional(rollbackFor = Exception.class)
  public void write(SingletonContext context) throws Exception {
    fencing.admit(DataSourceUtils.getConnection(database), "report", context.fencingToken());
    var jdbc = new JdbcTemplate(database);
    for (int page = 1; page <= 3; page++) {
      Thread.sleep(100); // your work
      jdbc.update("insert into reports values (?, ?)", Timestamp.from(context.tickTime()), page);
    }
    if (!context.checkAlive()) {
      throw new CancellationException();
    }
  }
}
