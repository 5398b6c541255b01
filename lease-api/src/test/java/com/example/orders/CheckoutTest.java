package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

final class CheckoutTest {

  private static final String TOKEN_COLUMN = "fencing_token bigint not null default 0";
  private static final String LATER_HOLDER = "update orders set fencing_token = " + Long.MAX_VALUE;

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();

  @AutoClose
  private final SingleConnectionDataSource database =
      new SingleConnectionDataSource("jdbc:h2:mem:", true);

  private final JdbcClient jdbc = JdbcClient.create(database);
  private final Checkout checkout = new Checkout(leases, jdbc);
  private final List<Long> charged = new ArrayList<>();

  CheckoutTest() {
    jdbc.sql("create table orders (id bigint primary key, paid boolean, " + TOKEN_COLUMN + ")")
        .update();
    jdbc.sql("insert into orders (id, paid) values (1, false), (2, false)").update();
  }

  @Test
  void pageShowsTheTestedSource() throws IOException {
    String source = Files.readString(Path.of("src/test/java/com/example/orders/Checkout.java"));

    assertThat(Path.of("../docs/locks.md"))
        .content()
        .contains(source.substring(source.indexOf("import")), TOKEN_COLUMN);
  }

  @Test
  void eachOrderIsChargedOnce() throws Exception {
    for (long id : List.of(1L, 2L, 1L)) {
      checkout.pay(id, () -> charged.add(id));
    }

    assertThat(charged).containsExactly(1L, 2L);
  }

  @Test
  void holderThatIsReplacedBeforeItsReadChargesNothing() {
    jdbc.sql(LATER_HOLDER).update();

    assertThatThrownBy(() -> checkout.pay(1, () -> charged.add(1L)))
        .hasMessageContaining("later holder");
    assertThat(charged).isEmpty();
  }

  @Test
  void holderThatIsReplacedAfterItsReadWritesNothing() {
    assertThatThrownBy(() -> checkout.pay(1, () -> jdbc.sql(LATER_HOLDER).update()))
        .hasMessageContaining("later holder");
    assertThat(jdbc.sql("select paid from orders").query(Boolean.class).set()).containsOnly(false);
  }
}
