package com.example.orders;

import io.leasehold.LeaseProvider;
import io.leasehold.lock.LeaseScope;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.springframework.jdbc.core.simple.JdbcClient;

public record Checkout(LeaseProvider leases, JdbcClient jdbc) {

  public void pay(long id, Runnable charge) throws InterruptedException, TimeoutException {
    Duration ttl = Duration.ofSeconds(10);
    Duration maxWait = Duration.ofSeconds(2);
    try (LeaseScope held = LeaseScope.acquire(leases, "order/" + id, ttl, maxWait)) {
      long token = held.fencingToken();
      update("set fencing_token = :token where id = :id and fencing_token <= :token", id, token);
      if (!jdbc.sql("select paid from orders where id = ?")
          .param(id)
          .query(Boolean.class)
          .single()) {
        charge.run(); // with the order's id as its idempotency key
        update("set paid = true where id = :id and fencing_token = :token", id, token);
      }
    }
  }

  private void update(String sql, long id, long token) {
    if (jdbc.sql("update orders " + sql).param("id", id).param("token", token).update() == 0) {
      throw new IllegalStateException("Order " + id + " is missing, or has a later holder");
    }
  }
}
