package com.example.billing;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EntityTransaction;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.TransactionSettings;
import org.hibernate.engine.transaction.jta.platform.internal.NoJtaPlatform;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;

/** The application's entities, without Spring Boot. */
final class Persistence {

  private Persistence() {}

  static EntityManagerFactory on(DataSource database, Map<String, ?> properties) {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(database);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setPackagesToScan(Account.class.getPackageName());
    factory.setJpaPropertyMap(properties);
    // Hibernate would find and start a JTA manager of the class path.
    factory.getJpaPropertyMap().put(TransactionSettings.JTA_PLATFORM, NoJtaPlatform.INSTANCE);
    factory.afterPropertiesSet();
    return Objects.requireNonNull(factory.getObject());
  }

  /** Returns Spring's manager for native Hibernate. */
  static PlatformTransactionManager hibernatesManager(
      EntityManagerFactory factory, DataSource database) {
    var manager = new HibernateTransactionManager((SessionFactory) factory);
    manager.setDataSource(database);
    return manager;
  }

  /** Returns a manager whose transactions hide that they are Hibernate's. */
  static JpaTransactionManager ofAnotherProvider(EntityManagerFactory factory) {
    return new JpaTransactionManager(factory) {
      @Override
      protected EntityManager createEntityManagerForTransaction() {
        var entities = new ProxyFactory(super.createEntityManagerForTransaction());
        entities.addAdvice((MethodInterceptor) call -> hideProvider(call.proceed()));
        return (EntityManager) entities.getProxy();
      }
    };
  }

  private static @Nullable Object hideProvider(@Nullable Object result) {
    return result instanceof EntityTransaction
        ? ProxyFactory.getProxy(EntityTransaction.class, new SingletonTargetSource(result))
        : result;
  }
}
