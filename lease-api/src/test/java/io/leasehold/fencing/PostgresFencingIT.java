package io.leasehold.fencing;

import io.leasehold.servers.Programs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf(value = "isInstalled", disabledReason = "PostgreSQL is not installed")
final class PostgresFencingIT extends FencingTableContract {

  static boolean isInstalled() {
    return Programs.areInstalled("initdb", "postgres");
  }

  @Override
  DatabaseServer start(Path directory) throws IOException {
    return DatabaseServer.postgres(directory);
  }

  @Override
  String recommendedTable() {
    return PLAIN_TABLE;
  }
}
