package io.leasehold.fencing;

import io.leasehold.servers.Programs;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A real database on loopback that does not sync its writes. */
public record DatabaseServer(ServerProcess process, String url) implements AutoCloseable {

  static boolean hasPostgres() {
    return Programs.areInstalled("initdb", "postgres");
  }

  public static DatabaseServer postgres(Path directory) throws IOException {
    Path initdb = Path.of(Programs.path("initdb")).toRealPath();
    ServerProcess.startUnprivileged(
            directory,
            initdb.toString(),
            "--pgdata=data",
            "--username=postgres",
            "--auth=trust",
            "--encoding=UTF8",
            "--no-sync")
        .awaitSuccessfulExit();
    return startPostgres(directory, FreePorts.next());
  }

  /** Ends PostgreSQL without a checkpoint, and starts it again on the same port. */
  public DatabaseServer crashAndRestartPostgres(Path directory) throws IOException {
    process.quit();
    return startPostgres(directory, URI.create(url.substring("jdbc:".length())).getPort());
  }

  /** Copies PostgreSQL's commits so far into a directory, like a standby that then falls behind. */
  void copyPostgres(Path standby) throws IOException {
    Path initdb = Path.of(Programs.path("initdb")).toRealPath();
    ServerProcess.startUnprivileged(
            standby,
            initdb.resolveSibling("pg_basebackup").toString(),
            "--dbname=" + url.substring("jdbc:".length()),
            "--pgdata=data",
            "--checkpoint=fast",
            "--no-sync")
        .awaitSuccessfulExit();
  }

  /** Returns a data source without a pool. */
  public static DataSource postgresDataSource(String url) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return source;
  }

  static DatabaseServer startPostgres(Path directory, int port) throws IOException {
    Path initdb = Path.of(Programs.path("initdb")).toRealPath();
    return ready(
        ServerProcess.startUnprivileged(
            directory,
            initdb.resolveSibling("postgres").toString(),
            "-Ddata",
            "--listen_addresses=127.0.0.1",
            "--port=" + port,
            "--unix_socket_directories=",
            "--fsync=off"),
        "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres");
  }

  static DatabaseServer mariaDb(Path directory) throws IOException {
    int port = FreePorts.next();
    return ready(
        ServerProcess.startUnprivileged(
            directory,
            Programs.path("mariadbd"),
            "--no-defaults",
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
            "--innodb-flush-log-at-trx-commit=0"),
        "jdbc:mariadb://127.0.0.1:"
            + port
            + "/shop?user=test&createDatabaseIfNotExist=true&sslMode=disable");
  }

  /** Finds Oracle's server. MariaDB's package has a link of the same name. */
  static Optional<Path> mySqlProgram() throws IOException {
    for (String directory : (System.getenv("PATH") + ":/usr/sbin").split(File.pathSeparator, -1)) {
      Path program = Path.of(directory, "mysqld");
      if (Files.isExecutable(program) && program.toRealPath().endsWith("mysqld")) {
        return Optional.of(program.toRealPath());
      }
    }
    return Optional.empty();
  }

  static DatabaseServer mySql(Path directory) throws IOException {
    String program = mySqlProgram().orElseThrow().toString();
    String data = "--datadir=" + directory.resolve("data");
    String smallLog = "--innodb-redo-log-capacity=8M";
    ServerProcess.startUnprivileged(
            directory, program, "--no-defaults", "--initialize-insecure", data, smallLog)
        .awaitSuccessfulExit();
    int port = FreePorts.next();
    return ready(
        ServerProcess.startUnprivileged(
            directory,
            program,
            "--no-defaults",
            data,
            smallLog,
            "--tmpdir=" + directory,
            "--secure-file-priv=NULL",
            "--socket=mysql.sock",
            "--mysqlx=OFF",
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--skip-log-bin",
            "--innodb-flush-log-at-trx-commit=0"),
        "jdbc:mysql://127.0.0.1:"
            + port
            + "/shop?user=root&createDatabaseIfNotExist=true&sslMode=DISABLED");
  }

  private static DatabaseServer ready(ServerProcess process, String url) {
    DatabaseServer server = new DatabaseServer(process, url);
    process.awaitReady(() -> {
      server.execute("select 1");
      return true;
    });
    return server;
  }

  public Connection begin() throws SQLException {
    Connection transaction = DriverManager.getConnection(url);
    transaction.setAutoCommit(false);
    return transaction;
  }

  public long number(String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      return Sql.numbers(connection, query).getFirst();
    }
  }

  public void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() {
    process.shutDown();
  }
}
