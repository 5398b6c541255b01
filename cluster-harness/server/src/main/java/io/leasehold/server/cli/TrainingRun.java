package io.leasehold.server.cli;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.server.HostPort;
import io.leasehold.server.Main;
import io.leasehold.server.node.ErrorLogProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Runs a lone member with TLS and a cluster of two on loopback, and the common commands against
 * them, so that {@code leasehold --create-archive} can record the classes that they load.
 */
final class TrainingRun {

  private static final int TIMEOUT_SECONDS = 120;

  /** Protects throwaway keys, which are deleted with the directory. */
  private static final String PASSWORD = "training";

  private final Path directory;
  private final Path token;

  private TrainingRun(Path directory) {
    this.directory = directory;
    this.token = directory.resolve("http-token");
  }

  /**
   * Exits with 0 if all commands succeeded.
   *
   * @param args an empty directory, which the caller deletes
   */
  public static void main(String[] args) {
    Threads.after(Duration.ofSeconds(TIMEOUT_SECONDS), "training-timeout")
        .execute(() -> fail("it took more than " + TIMEOUT_SECONDS + " s"));
    discardOutput();
    try {
      new TrainingRun(Path.of(args[0])).run();
    } catch (IOException | GeneralSecurityException | InterruptedException | RuntimeException e) {
      fail(e.toString());
    }
    discardOutput(); // again, because `run` has closed the stream
    Main.main(new String[] {"--version"}); // exits
  }

  private static void discardOutput() {
    System.setOut(new PrintStream(OutputStream.nullOutputStream()));
  }

  private static void fail(String cause) {
    System.err.println("Cannot create the archive, because the training run failed: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private void run() throws IOException, GeneralSecurityException, InterruptedException {
    Process memberKey = generateKey("n1", "leasehold");
    Process clientKey = generateKey("admin", "leasehold-client");
    List<String> memberFlags = new ArrayList<>(tlsFlags("n1", memberKey));
    memberFlags.add("--client-admins=admin");
    List<String> clientTls = tlsFlags("admin", clientKey);
    Files.writeString(token, UUID.randomUUID().toString());

    List<Integer> ports = freePorts(9);
    memberFlags.add("--members=n1=" + address(ports.get(0)));
    List<String> secure = startNode("n1", ports.subList(0, 3), memberFlags);
    secure.addAll(clientTls);
    // A lone member loads no code for replication or for its peers.
    List<String> pair =
        List.of(
            "--client-monitors=*",
            "--members=n2=" + address(ports.get(3)) + ",n3=" + address(ports.get(6)));
    List<String> plaintext = startNode("n2", ports.subList(3, 6), pair);
    var _ = startNode("n3", ports.subList(6, 9), pair);

    for (List<String> connect : List.of(secure, plaintext)) {
      // Execute `run` first: its --wait also covers the time until the node serves.
      execute(job(connect, "--once-per=24h"), "run");
      for (String command : List.of("status", "leases", "members")) {
        execute(connect, command);
        execute(connect, command, "--json");
      }
    }
    execute(secure, "snapshot", "save", directory.resolve("backup.zip").toString());
    execute(List.of("--http=" + ports.get(2), "--token-file=" + token), "status");
    execute(List.of(), "--help");

    // The launcher selects this provider for commands, but the nodes here need Logback.
    new ErrorLogProvider().getLoggerFactory().getLogger("training").debug("started");
    // Last, because it takes over the JVM's signals.
    check("run", LeaseholdCommand.executeAsMain(arguments(job(plaintext, "--ttl=10s"), "run")));
  }

  /**
   * Returns the flags that connect to the node.
   *
   * @param ports the Raft, client and HTTP ports
   */
  private List<String> startNode(String id, List<Integer> ports, List<String> flags) {
    String[] node =
        arguments(
            flags,
            "node",
            "--cluster=training",
            "--id=" + id,
            "--client-port=" + ports.get(1),
            "--http=" + ports.get(2),
            "--http-token-file=" + token,
            "--dir=" + directory.resolve(id));
    Thread.ofPlatform().name("training-node").daemon().start(() -> Main.main(node));
    return new ArrayList<>(List.of("--cluster=training", "--connect=" + address(ports.get(1))));
  }

  private static HostPort address(int port) {
    return new HostPort(HostPort.LOOPBACK, port);
  }

  private static List<String> job(List<String> connect, String option) {
    List<String> flags = new ArrayList<>(connect);
    flags.addAll(List.of("--lease=training", option, "--wait=1m", "true"));
    return flags;
  }

  private static void execute(List<String> flags, String... command) {
    String[] arguments = arguments(flags, command);
    check(command[0], LeaseholdCommand.commandLineFor(arguments).execute(arguments));
  }

  private static void check(String command, int code) {
    if (code != 0) {
      fail(command + " exited with " + code);
    }
  }

  private static String[] arguments(List<String> flags, String... command) {
    return Stream.concat(Stream.of(command), flags.stream()).toArray(String[]::new);
  }

  /** Keeps each port bound until it has the others, so that all differ. */
  private static List<Integer> freePorts(int count) throws IOException {
    if (count == 0) {
      return new ArrayList<>();
    }
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HostPort.LOOPBACK))) {
      List<Integer> ports = freePorts(count - 1);
      ports.add(socket.getLocalPort());
      return ports;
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
