package com.example.billing;

import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import jakarta.persistence.EntityManagerFactory;
import java.util.Optional;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;

/** An application with one account. It writes through JPA if it has that. */
class Bank {

  static final String TABLE =
      "create table accounts (id bigint primary key, balance bigint not null)";

  private final JdbcTemplate jdbc;
  private final Optional<EntityManagerFactory> jpa;

  @EnableAutoConfiguration
  static class Application {}

  Bank(JdbcTemplate jdbc, Optional<EntityManagerFactory> jpa) {
    this.jdbc = jdbc;
    this.jpa = jpa;
  }

  static SpringApplicationBuilder application(Postgres database, boolean jpa) {
    var builder =
        new SpringApplicationBuilder(Application.class, Bank.class)
            .web(WebApplicationType.NONE)
            .initializers((GenericApplicationContext context) ->
                context.registerBean(LeaseProvider.class, InMemoryLeases::create))
            .properties(
                "spring.datasource.url=" + database.url(),
                "spring.flyway.enabled=false",
                "spring.data.jpa.repositories.enabled=false");
    return jpa
        ? builder
        : builder.properties(
            "spring.autoconfigure.exclude="
                + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration");
  }

  /** Reads and then writes the balance, so concurrent calls lose updates. */
  @Transactional
  public void deposit() {
    if (jpa.isPresent()) {
      SharedEntityManagerCreator.createSharedEntityManager(jpa.get())
          .find(Account.class, 1L)
          .balance++;
    } else {
      long balance = jdbc.queryForList("select balance from accounts", Long.class).getFirst();
      jdbc.update("update accounts set balance = ?", balance + 1);
    }
  }

  @Transactional
  public void inTransaction(Runnable work) {
    work.run();
  }
}
