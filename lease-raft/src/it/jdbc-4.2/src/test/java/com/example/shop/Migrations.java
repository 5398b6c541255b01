package com.example.shop;

import com.example.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Flyway's scripts. */
final class Migrations {

  private Migrations() {}

  /** Writes the manual's tables and the counters, and returns the property that selects them. */
  static String write(Path directory) throws IOException {
    Files.writeString(
        directory.resolve("V1__tables.sql"),
        Manual.fencingTable()
            + Manual.sql("jobs.md", "reports")
            + Manual.sql("tasks.md", "checkpoints")
            + """
            create table counters (part int primary key, seq bigint not null);
            insert into counters select generate_series(0, 5), 0;
            """);
    return "spring.flyway.locations=filesystem:" + directory;
  }
}
