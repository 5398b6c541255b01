package com.example.reports;

import io.leasehold.LeaseProvider;
import io.leasehold.fencing.FencingTable;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.spring.FencedTransactions;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.PlatformTransactionManager;

/** Hosts the job on a node that a test can disconnect. */
@SpringBootApplication
class ReportApplication {

  static final String NODE = "n1";

  @Bean
  InMemoryCluster cluster() {
    return InMemoryCluster.inRealTime();
  }

  @Bean
  LeaseProvider leases(InMemoryCluster cluster) {
    return cluster.node(NODE);
  }

  @Bean
  FencedTransactions fenced(PlatformTransactionManager manager, DataSource database) {
    return new FencedTransactions(new FencingTable("fencing"), manager, database);
  }
}
