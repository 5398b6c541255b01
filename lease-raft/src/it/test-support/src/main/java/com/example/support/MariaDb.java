package com.example.support;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.stream.Stream;

/** A real MariaDB on loopback that does not sync its writes. */
public final class MariaDb implements AutoCloseable {

  private final Process process;
  private final int port;

  private MariaDb(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a server in an empty directory. Skips the test if MariaDB is not installed. */
  public static MariaDb start(Path directory) throws IOException {
    int port = FreePorts.next();
    Path log = directory.resolve("server.log");
    Process process =
        new ProcessBuilder(
                findProgram().toString(),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + directory,
                "--tmpdir=" + directory,
                "--secure-file-priv=" + directory,
                "--socket=mariadb.sock",
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--skip-name-resolve",
                "--skip-grant-tables",
                "--character-set-server=utf8mb4",
                "--innodb-log-file-size=8M",
                "--innodb-flush-log-at-trx-commit=0")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    MariaDb server = new MariaDb(process, port);
    try {
      await()
          .atMost(JavaProcess.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> DriverManager.getConnection(server.url()).close());
      return server;
    } catch (RuntimeException notReady) {
      server.close();
      throw new IOException("MariaDB did not start: " + Files.readString(log), notReady);
    }
  }

  private static Path findProgram() {
    String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
    return Stream.of(path.split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry, "mariadbd"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> abort("MariaDB's mariadbd is not on the PATH"));
  }

  public String url() {
    return "jdbc:mariadb://127.0.0.1:" + port + "/shop?user=test&createDatabaseIfNotExist=true";
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
