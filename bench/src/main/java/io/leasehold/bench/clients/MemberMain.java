package io.leasehold.bench.clients;

import io.leasehold.harness.node.NodeLog;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RaftLeasesConfig;
import io.leasehold.store.ClientPortConfig;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;

/** A member with a client port. Answers one command per line of input, and closes at its end. */
final class MemberMain {

  static final String CLUSTER = "clients";

  /** Distinguishes responses from the JVM's own output. */
  static final String RESPONSE = "= ";

  private MemberMain() {}

  /**
   * Arguments: node id, members, the parent of the data directories, the client port and, for TLS,
   * the directory of the secrets.
   */
  public static void main(String[] args) throws IOException {
    String id = args[0];
    NodeLog.toFile(Path.of(args[2], id + ".log"), "INFO");
    RaftLeasesConfig config =
        RaftLeasesConfig.of(CLUSTER, id, Member.parseAll(args[1]), Path.of(args[2], id));
    if (args.length > 4) {
      config = config.withTls(tlsFiles(Path.of(args[4], "leasehold-members"), id));
    }
    ClientPortConfig port = ClientPortConfig.of(Integer.parseInt(args[3]));
    try (RaftLeases leases =
        RaftLeases.start(config.withStore(config.store().withClientPort(port)))) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(RESPONSE + run(line, leases));
      }
    }
  }

  static TlsFiles tlsFiles(Path directory, String name) {
    return new TlsFiles(
        directory.resolve(name + ".key"),
        directory.resolve(name + ".crt"),
        directory.resolve("ca.crt"));
  }

  private static Object run(String command, RaftLeases leases) {
    return switch (command) {
      case "serves" -> leases.health().toCompletableFuture().join().serves();
      case "role" -> leases.status().role();
      case "applied" -> leases.status().appliedIndex();
      case "heap" -> heapAfterGc();
      case "direct" -> directBytes();
      default -> throw new IllegalArgumentException("Unknown command: " + command);
    };
  }

  private static long heapAfterGc() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** Netty counts the buffers that it allocates past the JDK, and reports -1 if there are none. */
  private static long directBytes() {
    return Math.max(0, PlatformDependent.usedDirectMemory())
        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
  }
}
