package com.example.billing;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.ats.jdbc.TransactionalDriver;
import com.arjuna.ats.jdbc.common.jdbcPropertyManager;
import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import java.sql.Connection;
import java.util.Properties;
import javax.sql.DataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;

/** The beans of two JTA managers. With one resource, neither needs a recovery log. */
final class JtaManagers {

  private JtaManagers() {}

  /** Has a synchronization registry. */
  static class Narayana {
    @Bean
    JtaTransactionManager transactionManager() {
      System.setProperty("ObjectStoreEnvironmentBean.objectStoreDir", "target/narayana");
      arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
      var manager =
          new JtaTransactionManager(com.arjuna.ats.jta.TransactionManager.transactionManager());
      manager.setTransactionSynchronizationRegistry(new TransactionSynchronizationRegistryImple());
      return manager;
    }

    @Bean
    @DependsOn("transactionManager")
    DataSource dataSource(Environment environment) {
      jdbcPropertyManager
          .getJDBCEnvironmentBean()
          .setIsolationLevel(Connection.TRANSACTION_READ_COMMITTED);
      var properties = new Properties();
      properties.put(TransactionalDriver.XADataSource, postgres(environment));
      return new SimpleDriverDataSource(
          new TransactionalDriver(), TransactionalDriver.arjunaDriver, properties);
    }
  }

  /** Has no synchronization registry. */
  static class Atomikos {
    @Bean(initMethod = "init")
    UserTransactionManager atomikos() {
      System.setProperty("com.atomikos.icatch.enable_logging", "false");
      System.setProperty("com.atomikos.icatch.tm_unique_name", "bank");
      return new UserTransactionManager();
    }

    @Bean
    JtaTransactionManager transactionManager(UserTransactionManager atomikos) {
      return new JtaTransactionManager(atomikos, atomikos);
    }

    @Bean
    @DependsOn("atomikos")
    AtomikosDataSourceBean dataSource(Environment environment) {
      var source = new AtomikosDataSourceBean();
      source.setUniqueResourceName("accounts");
      source.setXaDataSource(postgres(environment));
      source.setMaxPoolSize(2);
      return source;
    }
  }

  private static PGXADataSource postgres(Environment environment) {
    var source = new PGXADataSource();
    source.setUrl(environment.getRequiredProperty("spring.datasource.url"));
    return source;
  }
}
