package io.leasehold.server.cli;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.leasehold.server.HostPort;
import io.leasehold.server.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a node on loopback and the common commands against it, so that {@code leasehold
 * --create-archive} can record the classes that they load.
 */
final class TrainingRun {

  private static final int TIMEOUT_SECONDS = 120;

  /** Protects throwaway keys, which are deleted with the directory. */
  private static final String PASSWORD = "training";

  private final Path directory;

  private TrainingRun(Path directory) {
    this.directory = directory;
  }

  /**
   * Exits with 0 if all commands succeeded.
   *
   * @param args an empty directory, which the caller deletes
   */
  public static void main(String[] args) {
    CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .execute(() -> fail("it took more than " + TIMEOUT_SECONDS + " s"));
    System.setOut(new PrintStream(OutputStream.nullOutputStream()));
    try {
      new TrainingRun(Path.of(args[0])).run();
    } catch (IOException | GeneralSecurityException | InterruptedException | RuntimeException e) {
      fail(e.toString());
    }
    System.exit(0);
  }

  private static void fail(String cause) {
    System.err.println("Cannot create the archive, because the training run failed: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private void run() throws IOException, GeneralSecurityException, InterruptedException {
    Process memberKey = generateKey("n1", "leasehold");
    Process clientKey = generateKey("admin", "leasehold-client");
    List<String> memberTls = tlsFlags("n1", memberKey);
    List<String> clientTls = tlsFlags("admin", clientKey);

    Path token = Files.writeString(directory.resolve("http-token"), UUID.randomUUID().toString());

    List<Integer> ports = freePorts();
    String[] node =
        arguments(
            memberTls,
            "node",
            "--cluster=training",
            "--id=n1",
            "--members=n1=" + new HostPort(HostPort.LOOPBACK, ports.get(0)),
            "--client-port=" + ports.get(1),
            "--client-admins=admin",
            "--http=" + ports.get(2),
            "--http-token-file=" + token,
            "--dir=" + directory.resolve("n1"));
    Thread thread = new Thread(() -> Main.main(node), "training-node");
    thread.setDaemon(true);
    thread.start();

    List<String> connect = new ArrayList<>(clientTls);
    connect.add("--cluster=training");
    connect.add("--connect=" + new HostPort(HostPort.LOOPBACK, ports.get(1)));
    // Execute `run` first: its --wait also covers the time until the node serves.
    List<String> run = new ArrayList<>(connect);
    run.addAll(List.of("--lease=training", "--once-per=24h", "--wait=1m", "true"));
    execute(run, "run");
    for (String command : List.of("status", "leases", "members")) {
      execute(connect, command);
      execute(connect, command, "--json");
    }
    execute(connect, "snapshot", "save", directory.resolve("backup.zip").toString());
    execute(List.of("--http=" + ports.get(2), "--token-file=" + token), "status");
    execute(List.of(), "--help");
  }

  private static void execute(List<String> flags, String... command) {
    String[] arguments = arguments(flags, command);
    int code = LeaseholdCommand.commandLineFor(arguments).execute(arguments);
    if (code != 0) {
      fail(command[0] + " exited with " + code);
    }
  }

  private static String[] arguments(List<String> flags, String... command) {
    return Stream.concat(Stream.of(command), flags.stream()).toArray(String[]::new);
  }

  /** Returns the Raft, client and HTTP ports. */
  private static List<Integer> freePorts() throws IOException {
    InetAddress loopback = InetAddress.getByName(HostPort.LOOPBACK);
    try (ServerSocket raft = new ServerSocket(0, 1, loopback);
        ServerSocket client = new ServerSocket(0, 1, loopback);
        ServerSocket http = new ServerSocket(0, 1, loopback)) {
      return List.of(raft.getLocalPort(), client.getLocalPort(), http.getLocalPort());
    }
  }

  private Process generateKey(String id, String scheme) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-J-XX:TieredStopAtLevel=1",
            "-genkeypair",
            "-keyalg",
            "EC",
            "-alias",
            id,
            "-dname",
            "CN=" + id,
            "-ext",
            "SAN=uri:" + scheme + ":training/" + id,
            "-storepass",
            PASSWORD,
            "-keystore",
            directory.resolve(id + ".p12").toString())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Exports a self-signed key as PEM, the format that most installations use. */
  private List<String> tlsFlags(String id, Process keytool)
      throws IOException, GeneralSecurityException, InterruptedException {
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool exited with " + keytool.exitValue());
    }
    char[] password = PASSWORD.toCharArray();
    KeyStore store = KeyStore.getInstance(directory.resolve(id + ".p12").toFile(), password);
    String key = pem("PRIVATE KEY", store.getKey(id, password).getEncoded());
    String certificate = pem("CERTIFICATE", store.getCertificate(id).getEncoded());
    Path trusted = directory.resolve("trusted.crt");
    Files.writeString(trusted, certificate, CREATE, APPEND);
    return List.of(
        "--tls-key=" + Files.writeString(directory.resolve(id + ".key"), key),
        "--tls-certificate=" + Files.writeString(directory.resolve(id + ".crt"), certificate),
        "--tls-trusted=" + trusted);
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }
}
