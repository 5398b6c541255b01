package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.CURRENT_JDK;
import static io.leasehold.server.run.Runs.WAIT_LIMIT;
import static io.leasehold.server.run.Runs.await;
import static io.leasehold.server.run.Runs.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a real command receives from {@code run}: arguments, streams and signals. */
@EnabledOnOs(OS.LINUX)
final class RunIT extends RunTestBase {

  /** Prints the name of each signal until the end of its input. SIGTSTP also suspends it. */
  private static final String SIGNAL_PRINTER =
      """
      $| = 1;
      $SIG{$_} = sub { print "$_[0]\\n"; kill STOP => $$ if $_[0] eq "TSTP" } for @ARGV;
      print "ready\\n";
      1 until select($input = "\\1", undef, undef, 0.01) > 0;
      """;

  @Test
  void commandGetsItsArgumentsDescriptorsAndTokenAndRunIsSilent() throws Exception {
    String file = "@" + Files.writeString(directory.resolve("file"), "expanded");
    List<String> verbatim = List.of(file, "--", "--help", "", "a  b", "\"q\"", "${env:HOME};*");
    List<String> arguments =
        new ArrayList<>(List.of("--owner=me", "--value=host:80", "--", "sh", "-c"));
    String script =
        """
        cat; cat /dev/fd/63; printf '%s\\n' "$@" >&3; echo appended >&4
        echo $LEASEHOLD_FENCING_TOKEN >&2; exit 7
        """;
    arguments.addAll(List.of(script, "sh"));
    arguments.addAll(verbatim);
    List<String> redirecting =
        List.of("bash", "-c", "exec \"$@\" 3>&1 4>>log 63< <(echo piped)", "bash");
    Process run = runs.spawn(redirecting, newestJdk(), arguments.toArray(String[]::new));
    LeaseStatus held =
        await().until(() -> member.status(runs.lease()), Optional::isPresent).orElseThrow();

    run.outputWriter().append("input\n").close();

    assertThat(run.waitFor()).isEqualTo(7);
    assertThat(directory.resolve("out")).hasContent("input\npiped\n" + String.join("\n", verbatim));
    assertThat(directory.resolve("log")).hasContent("appended");
    assertThat(directory.resolve("err")).hasContent(Long.toString(held.fencingToken()));
    assertThat(held.owner()).isEqualTo("me");
    assertThat(held.value()).isEqualTo("host:80");
    assertThat(member.status(runs.lease())).isEmpty();
  }

  @Test
  void shellVariablesReachTheCommandUnchangedWhenItInheritsAFileDescriptor() throws Exception {
    String script = "exec env SHELLOPTS=errexit IFS=: 'PS1=$(id) ' \"$@\" 3>&1";

    Process run = runs.spawn(List.of("sh", "-c", script, "sh"), CURRENT_JDK, "env");

    assertThat(run.waitFor()).isZero();
    assertThat(Files.readAllLines(directory.resolve("out")))
        .filteredOn(line -> line.matches("(SHELLOPTS|IFS|PS1)=.*"))
        .containsExactlyInAnyOrder("SHELLOPTS=errexit", "IFS=:", "PS1=$(id) ");
  }

  @ParameterizedTest
  @CsvSource({"missing,127", "text,126", ".,126"})
  void commandThatCannotStartReleasesTheLease(String file, int code) throws Exception {
    Files.writeString(directory.resolve("text"), "not executable");

    assertThat(runs.run(directory.resolve(file).toString(), "--help").join()).isEqualTo(code);

    assertThat(runs.err()).startsWith("leasehold run: cannot start").hasLineCount(1);
    assertThat(member.status(runs.lease())).isEmpty();
  }

  @Test
  void everySignalReachesTheCommandOnceAndCtrlCLetsItCleanUp() throws Exception {
    String[] signals =
        "QUIT USR1 USR2 ALRM ABRT SYS XCPU VTALRM PROF IO PWR URG WINCH TTIN TTOU RTMIN RTMAX"
            .split(" ", -1);
    List<String> arguments =
        new ArrayList<>(List.of("--ttl=1h", "--kill-after=1h", "perl", "-e", SIGNAL_PRINTER));
    arguments.addAll(List.of("INT", "TERM", "TSTP", "CONT"));
    arguments.addAll(List.of(signals));
    Process run = runs.spawn(arguments.toArray(String[]::new));
    List<String> expected = new ArrayList<>();
    awaitOutput(expected, "ready");
    // Once USR1 has been relayed, `run` has installed all its signal handlers.
    send(run.pid(), "USR1");
    awaitOutput(expected, "USR1");

    for (long target : new long[] {run.pid(), -run.pid()}) {
      send(target, signals);
      awaitOutput(expected, signals);

      send(target, "TSTP");
      awaitOutput(expected, "TSTP");
      await().until(() -> ProcFs.isStopped(run.toHandle()));
      send(target, "CONT");
      awaitOutput(expected, "CONT");
    }
    send(-run.pid(), "INT");
    awaitOutput(expected, "INT");
    // PROF is a marker: a duplicate SIGINT or an unwanted SIGTERM would be printed before it.
    send(run.pid(), "PROF");
    awaitOutput(expected, "PROF");
    assertThat(member.status(runs.lease())).isPresent();
    run.getOutputStream().close();

    assertThat(run.waitFor()).isEqualTo(130);
    awaitOutput(expected);
    assertThat(directory.resolve("err")).isEmptyFile();
    assertThat(member.status(runs.lease())).isEmpty();
  }

  @Test
  void runAsPid1ReapsOrphans() throws Exception {
    List<String> container = List.of("unshare", "-Urp", "--kill-child", "--mount-proc");
    assumeTrue(
        Program.of(container, "true").run().exitCode() == 0, "user namespaces are not available");
    String script =
        """
        for pid in $(for i in $(seq 200); do (true & echo $!); done); do
          while [ -e /proc/$pid ]; do :; done
        done
        exit $PPID
        """;

    Process run = runs.spawn(container, CURRENT_JDK, "--ttl=1h", "sh", "-c", script);

    assertThat(run.onExit()).succeedsWithin(WAIT_LIMIT);
    assertThat(run.exitValue()).isEqualTo(1);
    assertThat(directory.resolve("err")).isEmptyFile();
  }

  @ParameterizedTest
  @CsvSource({
    "--ttl=1ms,ttl",
    "--connect=a:b,a:b",
    "--value=\uFFFD,LC_ALL",
    "--tls-key=k,--tls-trusted",
    "--permits=0,--permits must be 1 to 256: 0",
    "--permits=257,--permits must be 1 to 256: 257",
    "--permits=two,--permits",
    "--at-least=25h,--at-least must be at most",
    "--at-least=-1s,--at-least",
    "--wiat=1s,--wiat"
  })
  void badOptionIsAUsageError(String option, String named) {
    assertThat(runs.run(option, "--", "true").join()).isEqualTo(2);
    assertThat(runs.err()).contains(named).hasLineCount(1);
  }

  /** Adds the lines to those expected so far, and waits until stdout has exactly those. */
  private void awaitOutput(List<String> expected, String... lines) {
    expected.addAll(List.of(lines));
    await()
        .untilAsserted(() ->
            assertThat(Files.readAllLines(directory.resolve("out")))
                .containsExactlyInAnyOrderElementsOf(expected));
  }

  /** Returns the newest installed JDK, because later versions print more warnings. */
  private static Path newestJdk() {
    return Stream.concat(Stream.of(CURRENT_JDK), ProcFs.list("/usr/lib/jvm").stream())
        .max(Comparator.comparingInt(RunIT::featureVersion))
        .orElseThrow();
  }

  private static int featureVersion(Path jdk) {
    Matcher version =
        Pattern.compile("JAVA_VERSION=\"(\\d+)").matcher(ProcFs.read(jdk.resolve("release")));
    return version.find() ? Integer.parseInt(version.group(1)) : 0;
  }
}
