package io.leasehold.internal.concurrent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A probe's size depends on how the JVM lays out frames, so each mode of execution is checked. */
final class StackRoomIT {

  @ParameterizedTest
  @Timeout(120)
  @ValueSource(
      strings = {
        "-Xint",
        "-Xbatch -XX:TieredStopAtLevel=1",
        "-Xbatch -XX:TieredStopAtLevel=3",
        "-Xbatch",
        "-Xbatch -XX:FreqInlineSize=5000"
      })
  void probeTakesAtLeastItsSizeAndLessThanFiveTimesThat(String options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options.split(" ")));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Probes.class.getName()));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
          .contains("a fifth fits: true, all fits: false");
    } finally {
      child.destroyForcibly();
    }
  }

  /** Probes a stack of a known size, after the probe has been compiled. */
  static final class Probes {

    /** Large, so that the JVM's guard pages hardly count. */
    private static final int STACK_BYTES = 16 << 20;

    public static void main(String[] args) throws Exception {
      for (int i = 0; i < 20_000; i++) {
        StackRoom.requireForExecutor();
        var _ = StackRoom.sufficesForTasks();
      }
      FutureTask<String> probes =
          new FutureTask<>(
              () -> "a fifth fits: " + fits(STACK_BYTES / 5) + ", all fits: " + fits(STACK_BYTES));
      new Thread(null, probes, "probes", STACK_BYTES).start();
      System.out.println(probes.get());
    }

    private static boolean fits(int bytes) {
      try {
        var _ = StackRoom.descend(bytes);
        return true;
      } catch (StackOverflowError full) {
        return false;
      }
    }
  }
}
