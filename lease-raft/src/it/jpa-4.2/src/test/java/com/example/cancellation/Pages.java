package com.example.cancellation;

import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import jakarta.persistence.EntityManagerFactory;
import java.util.Optional;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;

/** A service that knows nothing of leases. It writes through JPA if the application has that. */
class Pages {

  private final JdbcTemplate jdbc;
  private final Optional<EntityManagerFactory> jpa;

  Pages(JdbcTemplate jdbc, Optional<EntityManagerFactory> jpa) {
    this.jdbc = jdbc;
    this.jpa = jpa;
  }

  @Transactional
  public void writeThen(int number, SingletonContext context, SingletonTask rest) throws Exception {
    write(number);
    rest.run(context);
  }

  @Transactional
  public void write(int number) {
    if (jpa.isPresent()) {
      Page page = new Page();
      page.number = number;
      var entities = SharedEntityManagerCreator.createSharedEntityManager(jpa.get());
      entities.persist(page);
      entities.flush();
    } else {
      jdbc.update("insert into pages values (?)", number);
    }
  }
}
