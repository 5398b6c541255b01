package com.example.reports;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryCluster;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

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
}
