package com.example.billing;

import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** The application's entities, without Spring Boot. */
final class Persistence {

  private Persistence() {}

  static EntityManagerFactory on(DataSource database, Map<String, ?> properties) {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(database);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setPackagesToScan(Account.class.getPackageName());
    factory.setJpaPropertyMap(properties);
    factory.afterPropertiesSet();
    return Objects.requireNonNull(factory.getObject());
  }
}
