package com.example.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.partition.PartitionContext;
import io.leasehold.spring.FencedTransactions;
import java.io.IOException;
import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.*;
import org.slf4j.*;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

@Service
class Outbox {
  static final int PARTITIONS = 4;
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

  record Message(long id, UUID key, String body, boolean due) {}

  private final HttpClient http = HttpClient.newHttpClient();
  private final FencedTransactions fenced;
  private final JdbcClient jdbc;
  private final URI url;

  Outbox(FencedTransactions fenced, JdbcClient jdbc, @Value("${mail.url}") URI url) {
    this.fenced = fenced;
    this.jdbc = jdbc;
    this.url = url;
  }

  /** Call this in the transaction that causes the mail. The event's name must be unique. */
  void add(String event, String to, String text) {
    UUID key = UUID.nameUUIDFromBytes(event.getBytes(UTF_8));
    jdbc.sql("insert into outbox values (?, ?, json_build_object('to', ?, 'text', ?))")
        .params(key, Math.floorMod(to.hashCode(), PARTITIONS), to, text)
        .update();
  }

  void sendAll(PartitionContext context) throws InterruptedException {
    String lease = context.leaseName();
    long token = context.fencingToken();
    while (context.checkAlive()) {
      var next = fenced.inTransaction(lease, token, () -> oldest(context.partition()));
      if (next.isPresent() && next.get().due()) {
        int status = post(next.get()); // outside any transaction
        fenced.runInTransaction(lease, token, () -> settle(next.get(), status));
      } else {
        context.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private Optional<Message> oldest(int part) {
    String sql =
        """
        select *, retry_at <= now() as due from outbox
        where part = ? and not parked order by id limit 1
        """;
    return jdbc.sql(sql).param(part).query(Message.class).optional();
  }

  private int post(Message message) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(url)
            .header("Idempotency-Key", message.key().toString())
            .header("Content-Type", "application/json")
            .timeout(Duration.ofSeconds(10))
            .POST(HttpRequest.BodyPublishers.ofString(message.body()));
    try {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      response.body().close(); // Reading the body could outlast the timeout.
      return response.statusCode();
    } catch (IOException e) {
      LOG.warn("Mail {} got no response", message.id(), e);
      return 0;
    }
  }

  private void settle(Message message, int status) {
    if (status / 100 == 2) {
      jdbc.sql("delete from outbox where id = ?").param(message.id()).update();
      return;
    }
    boolean parked = status == 400 || status == 422; // The API will never accept this message.
    LOG.warn("Mail {} failed with status {}, parked: {}", message.id(), status, parked);
    String sql =
        """
        update outbox set parked = ?, retry_at = now() + backoff,
          backoff = least(backoff * 2, '5 min') where id = ?
        """;
    jdbc.sql(sql).params(parked, message.id()).update();
  }
}
