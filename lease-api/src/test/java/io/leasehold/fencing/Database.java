package io.leasehold.fencing;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;

/**
 * An in-memory database that exists until it is closed. It has a fencing table, a log of
 * transactional writes, and a single-row account table with its own token column.
 */
record Database(String url, Connection keptOpen) implements AutoCloseable {

  static Database create() throws SQLException {
    String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";lock_timeout=10000";
    Database database = new Database(url, DriverManager.getConnection(url));
    try (Statement create = database.keptOpen.createStatement()) {
      create.execute(
          "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)");
      create.execute(
          "create table written (number bigint auto_increment, token bigint, word varchar(100))");
      create.execute("create table account (word varchar(100), fencing_token bigint not null)");
      create.execute("insert into account values ('', 0)");
    }
    return database;
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(url);
  }

  static void append(Connection transaction, long token, String word) throws SQLException {
    try (PreparedStatement insert =
        transaction.prepareStatement("insert into written (token, word) values (?, ?)")) {
      insert.setLong(1, token);
      insert.setString(2, word);
      insert.execute();
    }
  }

  static String lastWord(Connection connection) throws SQLException {
    try (Statement select = connection.createStatement();
        ResultSet row =
            select.executeQuery("select word from written order by number desc limit 1")) {
      return row.next() ? row.getString(1) : "";
    }
  }

  /** Returns the tokens of all writes, in write order. */
  List<Long> tokens() throws SQLException {
    return Sql.numbers(keptOpen, "select token from written order by number");
  }

  /** Returns whether a transaction waits for a row that another one has locked. */
  boolean hasBlockedSession() throws SQLException {
    String blocked = "select 1 from information_schema.sessions where blocker_id is not null";
    return !Sql.numbers(keptOpen, blocked).isEmpty();
  }

  @Override
  public void close() throws SQLException {
    keptOpen.close();
  }
}
