package com.example.events;

import com.example.support.FreePorts;
import com.example.support.Manual;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;

/** The manual's outbox, in a database that child JVMs can reach. An event's payload is its seq. */
final class Outbox implements AutoCloseable {

  /** Any this many consecutive events have all keys. */
  static final int KEYS = 10;

  private static final String PAGE = Manual.readmeOf("kafka");

  private final Connection connection;
  private final Server server;
  private final Map<String, List<Long>> events = new HashMap<>();
  private long last;

  Outbox() throws IOException, SQLException {
    connection = dataSource("jdbc:h2:mem:outbox").getConnection();
    execute(Manual.sql(PAGE, "create table outbox"));
    server = Server.createTcpServer("-tcpPort", "" + FreePorts.next(), "-tcpDaemon").start();
  }

  static DataSource dataSource(String url) {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL(url);
    return database;
  }

  String url() {
    return "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:outbox";
  }

  /** Adds events with the manual's statements, in one transaction. */
  void add(int count) throws IOException, SQLException {
    List<String> sql = Manual.sql(PAGE, "update outbox_counter").lines().toList();
    connection.setAutoCommit(false);
    try (PreparedStatement increment = connection.prepareStatement(sql.get(0));
        PreparedStatement insert = connection.prepareStatement(sql.get(1))) {
      for (int i = 0; i < count; i++) {
        String key = "key-" + ++last % KEYS;
        increment.executeUpdate();
        insert.setString(1, key);
        insert.setString(2, "" + last);
        insert.executeUpdate();
        events.computeIfAbsent(key, _ -> new ArrayList<>()).add(last);
      }
    }
    connection.commit();
    connection.setAutoCommit(true);
  }

  /** Loses the last events in the database only, as a failover after their publication would. */
  void loseLast(int count) throws SQLException {
    execute("delete from outbox where seq > " + (last - count));
    execute("update outbox_counter set seq = " + (last - count));
  }

  /** Runs the manual's remedy for lost commits. */
  void raiseCounter(long offset) throws IOException, SQLException {
    execute(Manual.sql(PAGE, ":offset").replace(":offset", "" + offset));
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  long last() {
    return last;
  }

  /** Returns the events of each key, in order. */
  Map<String, List<Long>> events() {
    return events;
  }

  @Override
  public void close() throws SQLException {
    server.stop();
    connection.close();
  }
}
