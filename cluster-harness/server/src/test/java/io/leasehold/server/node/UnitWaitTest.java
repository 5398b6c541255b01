package io.leasehold.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the systemd unit's ExecStartPost script, with a sleep that advances virtual time. */
@EnabledOnOs(OS.LINUX)
final class UnitWaitTest {

  @TempDir Path directory;

  @Test
  void succeedsOnceTheMemberServes() throws Exception {
    assertThat(outputWith(": > ready", 0)).isEqualTo("ended after 3 s");
  }

  @Test
  void failsOnceTheMemberHasExitedEvenIfItServed() throws Exception {
    assertThat(outputWith(": > ready; MAINPID=" + Integer.MAX_VALUE, 1))
        .isEqualTo("ended after 3 s");
  }

  @Test
  void warnsButSucceedsAtTheTimeLimit() throws Exception {
    assertThat(outputWith(":", 0))
        .startsWith("<4>The member has not reported that it serves after 90 s")
        .endsWith("ended after 90 s");
  }

  @Test
  void stopDuringTheWaitIsNoFailure() throws Exception {
    assertThat(outputWith("kill $$", 0)).isEqualTo("ended after 3 s");
  }

  private String outputWith(String commandAfterThreeSeconds, int expectedExitCode)
      throws Exception {
    String unit = Files.readString(Path.of("src/main/dist/leasehold.service"));
    Matcher script =
        Pattern.compile("(?m)^ExecStartPost=/bin/sh -c '(.*)'$").matcher(unit.replace("\\\n", " "));
    assertThat(script.find()).isTrue();
    String fakes =
        """
        MAINPID=$$ now=0
        trap 'echo "ended after $now s"' EXIT
        sleep() { now=$((now + $1)); [ $now -lt 1000 ] || exit 9; [ $now != 3 ] || { %s; }; }
        """
            .formatted(commandAfterThreeSeconds);
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", fakes + script.group(1).replace("$$", "$"));
    Pattern.compile("(?m)^Environment=(READY_\\w+)=(.*)")
        .matcher(unit)
        .results()
        .forEach(variable -> builder.environment().put(variable.group(1), variable.group(2)));
    assertThat(builder.environment().put(ReadyFile.VARIABLE, "ready"))
        .startsWith("/run/leasehold/");

    Process shell = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(shell.waitFor()).as(output).isEqualTo(expectedExitCode);
    return output;
  }
}
