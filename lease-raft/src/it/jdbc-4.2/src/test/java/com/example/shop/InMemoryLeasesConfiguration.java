package com.example.shop;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class InMemoryLeasesConfiguration {

  @Bean
  LeaseProvider leases() {
    return InMemoryLeases.create();
  }
}
