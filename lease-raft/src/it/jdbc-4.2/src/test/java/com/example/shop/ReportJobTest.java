package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.jdbc.Sql;

@SpringBootTest
@Sql(statements = "delete from fencing")
class ReportJobTest {

  @Test
  void tickWritesAReport(@Autowired JdbcTemplate jdbc) {
    String pages = "select * from reports";
    int before = jdbc.queryForList(pages).size();

    awaitAsserted(() -> assertThat(jdbc.queryForList(pages)).hasSizeGreaterThan(before));
  }
}
