package com.example.shop;

import static org.awaitility.Awaitility.await;

import com.example.support.JavaProcess;
import com.example.support.Manual;
import com.example.support.Postgres;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The manual's tables, with triggers that record each message and can hold an invoice's commit. */
final class Tables implements AutoCloseable {

  private static final String TRIGGERS =
      """
      create table enqueued (like outbox);
      create function copy_message() returns trigger language plpgsql as
        'begin insert into enqueued select new.*; return null; end';
      create trigger copy_message after insert on outbox
        for each row execute function copy_message();
      create function pass_gate() returns trigger language plpgsql as
        'begin perform pg_advisory_xact_lock_shared(new.customer); return null; end';
      create trigger pass_gate after insert on invoices for each row execute function pass_gate();
      """;

  private final SingleConnectionDataSource session;
  private final JdbcClient jdbc;

  Tables(Postgres database) throws IOException, SQLException {
    database.execute(Manual.fencingTable());
    database.execute(Manual.sql("billing.md", "create table invoices"));
    database.execute(Manual.sql("outbox.md", "create table outbox"));
    database.execute(TRIGGERS);
    session = new SingleConnectionDataSource(database.url(), true);
    jdbc = JdbcClient.create(session);
  }

  void subscribe(int customer, String address) {
    jdbc.sql("insert into subscriptions values (?, ?, 999)")
        .params(customer, address + "@example.com")
        .update();
  }

  void enqueue(int part, String address) {
    jdbc.sql("insert into outbox values (gen_random_uuid(), ?, json_build_object('to', ?))")
        .params(part, address + "@example.com")
        .update();
  }

  /** Makes the job wait after it has inserted this customer's invoice, and before the commit. */
  void closeGate(int customer) {
    jdbc.sql("select pg_advisory_lock(?)").param(customer).query().listOfRows();
  }

  void openGate(int customer) {
    jdbc.sql("select pg_advisory_unlock(?)").param(customer).query().listOfRows();
  }

  /** Returns the instance whose tick waits at the gate. */
  String awaitTickAt(int customer) {
    String waiters =
        "select application_name from pg_locks join pg_stat_activity using (pid)"
            + " where locktype = 'advisory' and not granted and objid = "
            + customer;
    return await("a tick at customer " + customer)
        .atMost(JavaProcess.TIMEOUT)
        .until(() -> column(waiters), found -> !found.isEmpty())
        .get(0);
  }

  List<String> column(String query) {
    return jdbc.sql(query).query((row, number) -> row.getString(1)).list();
  }

  @Override
  public void close() {
    session.destroy();
  }
}
