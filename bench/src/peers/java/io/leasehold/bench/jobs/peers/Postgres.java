package io.leasehold.bench.jobs.peers;

import io.leasehold.bench.jobs.JobStore.Backend;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Starts PostgreSQL from the PATH, on loopback. Its default settings sync every commit. */
final class Postgres {

  /** PostgreSQL refuses to run as root. */
  private static final boolean AS_NOBODY = "root".equals(System.getProperty("user.name"));

  private static final int NOBODY = 65534;

  private Postgres() {}

  static Backend start(Path directory, String schema) throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    if (AS_NOBODY) {
      Files.setAttribute(data, "unix:uid", NOBODY);
    }
    program(data, "initdb -D . -U postgres --auth=trust").output();
    int port = FreePorts.find(1).getFirst();
    ChildProcess server =
        program(data, "postgres -D . -h 127.0.0.1 --unix_socket_directories= -p " + port)
            .logTo(directory.resolve("postgres.log"))
            .start("postgres", Duration.ofMinutes(1));
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    Patience.until("PostgreSQL's start", Duration.ofMinutes(1), () -> execute(url, schema));
    return new Backend(url, server::stop);
  }

  private static Program program(Path data, String command) {
    String prefix = "setpriv --reuid=%1$d --regid=%1$d --clear-groups ".formatted(NOBODY);
    return Program.of(List.of((AS_NOBODY ? prefix + command : command).split(" "))).in(data);
  }

  private static Optional<Boolean> execute(String url, String sql) {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      return Optional.of(statement.execute(sql));
    } catch (SQLException starting) {
      return Optional.empty();
    }
  }
}
