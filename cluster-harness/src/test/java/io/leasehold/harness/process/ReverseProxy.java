package io.leasehold.harness.process;

import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.servers.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** nginx or HAProxy in front of the members' HTTP ports, with default timeouts and retries. */
record ReverseProxy(String name, ChildProcess process, int port) implements AutoCloseable {

  /** The final slash of proxy_pass makes nginx decode paths. */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String NGINX =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        %s
        upstream members { %s }
        server {
          listen 127.0.0.1:%d;
          location / { proxy_pass http://members/; proxy_set_header Host localhost; }
        }
      }
      """;

  /** The timeouts are those of Debian's haproxy.cfg. */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String HAPROXY =
      """
      defaults
        mode http
        timeout connect 5000
        timeout client 50000
        timeout server 50000
      listen members
        bind 127.0.0.1:%d
      %s
      """;

  static ReverseProxy nginx(Path directory, List<HostPort> members) throws IOException {
    int port = FreePorts.find(1).getFirst();
    String temporaryPaths =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(kind -> kind + "_temp_path " + kind + ";")
            .collect(joining(" "));
    String servers = members.stream().map(at -> "server " + at + ";").collect(joining(" "));
    Files.writeString(
        directory.resolve("nginx.conf"), NGINX.formatted(temporaryPaths, servers, port));
    return start(
        "nginx", directory, port, "-p", directory + "/", "-c", "nginx.conf", "-e", "stderr");
  }

  static ReverseProxy haproxy(Path directory, List<HostPort> members) throws IOException {
    int port = FreePorts.find(1).getFirst();
    String servers =
        members.stream()
            .map(at -> "  server p" + at.port() + " " + at + " check")
            .collect(joining("\n"));
    Files.writeString(directory.resolve("haproxy.cfg"), HAPROXY.formatted(port, servers));
    return start("haproxy", directory, port, "-db", "-f", "haproxy.cfg");
  }

  private static ReverseProxy start(String name, Path directory, int port, String... arguments)
      throws IOException {
    Program proxy = Program.of(Programs.path(name), List.of(arguments)).in(directory);
    ChildProcess process =
        proxy.logTo(directory.resolve(name + ".log")).start(name, Duration.ofSeconds(30));
    await().atMost(Duration.ofSeconds(30)).until(() -> !process.isAlive() || accepts(port));
    if (!process.isAlive()) {
      throw new IOException(process.errorText());
    }
    return new ReverseProxy(name, process, port);
  }

  private static boolean accepts(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  String url() {
    return "http://" + HostPort.LOOPBACK + ":" + port;
  }

  @Override
  public void close() {
    process.kill();
  }
}
