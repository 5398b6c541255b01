package com.example.events;

import static com.example.support.Waits.awaitUntil;

import com.example.support.Manual;
import com.example.support.Postgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The manual's ledger in PostgreSQL. No constraint hides a repeat, and payloads are numbers. */
final class Ledger {

  private static final List<String> TABLES = List.of("fencing", "ledger_checkpoints", "ledger");

  private final Postgres postgres;

  Ledger(Postgres postgres) throws IOException, SQLException {
    this.postgres = postgres;
    postgres.execute(Manual.fencingTable());
    postgres.execute(Manual.sql(Manual.readmeOf("kafka"), "create table ledger"));
    postgres.execute(
        """
        alter table ledger add arrival bigserial;
        create function gate() returns trigger language plpgsql as
          'begin perform pg_advisory_xact_lock_shared(new.payload::bigint); return null; end';
        create trigger gate after insert on ledger for each row execute function gate();
        """);
  }

  static DataSource dataSource(String url) {
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setURL(url);
    return database;
  }

  /** Returns a partition's events, in the order of their writes. */
  List<Long> events(int part) throws SQLException {
    return postgres.numbers(
        "select payload::bigint from ledger where part = " + part + " order by arrival");
  }

  long checkpoint(int part) throws SQLException {
    return postgres
        .numbers("select next_offset from ledger_checkpoints where part = " + part)
        .get(0);
  }

  /** Blocks the transaction that writes an event, until the returned connection is closed. */
  Connection blockAt(long event) throws SQLException {
    Connection gate = dataSource(postgres.url()).getConnection();
    try (Statement statement = gate.createStatement()) {
      statement.execute("select pg_advisory_lock(" + event + ")");
    }
    return gate;
  }

  void awaitBlocked() {
    String waiting = "select pid from pg_locks where locktype = 'advisory' and not granted";
    awaitUntil(() -> !postgres.numbers(waiting).isEmpty());
  }

  /** Copies all tables, like a standby that then stops replicating. */
  void save() throws SQLException {
    atomically("drop table if exists saved_%1$s; create table saved_%1$s as table %1$s;");
  }

  /** Loses all commits since {@link #save}, tokens included. No consumer sees an error. */
  void setBack() throws SQLException {
    atomically("delete from %1$s; insert into %1$s table saved_%1$s;");
  }

  private void atomically(String forEachTable) throws SQLException {
    StringBuilder sql = new StringBuilder("begin; lock table fencing;");
    for (String table : TABLES) {
      sql.append(forEachTable.formatted(table));
    }
    postgres.execute(sql + "commit");
  }
}
