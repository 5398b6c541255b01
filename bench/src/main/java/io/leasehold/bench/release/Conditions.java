package io.leasehold.bench.release;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies the measured code and the machine. Needs Linux, git and etcd. */
final class Conditions {

  /** A commit that changes only tests, benchmarks or docs does not restart an interrupted run. */
  private static final List<String> MEASURED_CODE =
      List.of(
          "pom.xml",
          "lease-api/src/main",
          "raft-store/src/main",
          "lease-raft/src/main",
          "cluster-harness/server/src/main/java");

  private Conditions() {}

  /** Returns the last commit that changed the measured code. */
  static String commit() throws IOException {
    String changes = git("status", "--porcelain");
    if (!changes.isEmpty()) {
      throw new IOException("The measured code has uncommitted changes; commit them:\n" + changes);
    }
    return git("log", "-1", "--format=%H").substring(0, 8);
  }

  static String machine() throws IOException {
    return "%s cores of %s, %s, %s, JDK %s, etcd %s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            find("model name\\s*: (.*)", Files.readString(Path.of("/proc/cpuinfo"))),
            find("PRETTY_NAME=\"(.*)\"", Files.readString(Path.of("/etc/os-release"))),
            Files.getFileStore(Path.of(System.getProperty("java.io.tmpdir"))).type(),
            System.getProperty("java.version"),
            find("etcd Version: (.*)", Program.of("etcd", "--version").output()));
  }

  private static String find(String regex, String text) {
    Matcher matcher = Pattern.compile(regex).matcher(text);
    return matcher.find() ? matcher.group(1) : "unknown";
  }

  private static String git(String... arguments) throws IOException {
    return Program.of("git", List.of(arguments), "--", MEASURED_CODE).output().strip();
  }
}
