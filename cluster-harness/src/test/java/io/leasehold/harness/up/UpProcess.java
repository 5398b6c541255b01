package io.leasehold.harness.up;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@code up} from the packaged jar, as a user would.
 *
 * @param nodes the process ids that the nodes had at startup
 */
record UpProcess(ChildProcess process, String url, List<Long> nodes) implements AutoCloseable {

  private static final Pattern NODE = Pattern.compile("\\(pid ([0-9]+)\\)");
  private static final Pattern PAGE = Pattern.compile("Web page: (http://\\S+/) ");

  /** Starts the command and waits until it prints the page's URL. */
  static UpProcess start(Path temporary, String... options) {
    ChildProcess process =
        leasehold("up", List.of(options))
            .options("-Djava.io.tmpdir=" + temporary)
            // As in an administrator's shell. The plaintext nodes would reject it.
            .variables(Map.of("LEASEHOLD_TLS_KEY", "admin.key"))
            .start("up", Duration.ofMinutes(5));
    List<Long> nodes = new ArrayList<>();
    for (Iterator<String> lines = process.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next();
      NODE.matcher(line).results().forEach(node -> nodes.add(Long.valueOf(node.group(1))));
      Matcher page = PAGE.matcher(line);
      if (page.find()) {
        return new UpProcess(process, page.group(1), nodes);
      }
    }
    throw new AssertionError("`up` exited before it was ready");
  }

  /** Sends SIGTERM, which has the same effect as Ctrl-C, and waits for the exit. */
  void terminate() {
    process.terminate();
    assertThat(process.exitsWithin(Duration.ofSeconds(20))).as("`up` exits").isTrue();
  }

  /** Signals the nodes too, as a terminal's Ctrl-C does, and waits for the exit. */
  void terminateGroup() {
    process.tree().stream().skip(1).forEach(ProcessHandle::destroy);
    terminate();
  }

  /** Sends SIGKILL, but not to the nodes, and waits for the exit. */
  void kill() {
    process.tree().getFirst().destroyForcibly();
    process.awaitExit();
  }

  static boolean isGone(long pid) {
    return ProcessHandle.of(pid).map(process -> !process.isAlive()).orElse(true);
  }

  @Override
  public void close() {
    process.kill();
  }
}
