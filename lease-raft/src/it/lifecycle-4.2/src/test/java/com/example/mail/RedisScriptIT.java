package com.example.mail;

import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.mail.EventAppender.Event;
import com.example.support.JavaProcess;
import com.example.support.Manual;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script of the README in a real Redis that loses its last writes. */
final class RedisScriptIT {

  private static final String PAGE = Manual.readmeOf("lifecycle-4.2");

  // These differ only in the 16th digit, which Lua's conversions to text would round away.
  private static final String FORMER = "1799000000000001";
  private static final String SUCCESSOR = "1799000000000002";

  @AutoClose private static RedisServer server;
  private static RedisCommands<String, String> redis;
  private static String script;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    script = pageScript();
    server = RedisServer.start(directory, List.of("enable-debug-command local"));
    redis = server.commands();
  }

  @BeforeEach
  void deleteKeys() {
    redis.flushall();
  }

  @Test
  void theManualShowsTheTestedTask() throws IOException {
    assertThat(Path.of("../lifecycle-4.2/src/test/java/com/example/mail/EventAppender.java"))
        .content()
        .containsIgnoringWhitespaces(Manual.java(PAGE, "redis.eval"));
  }

  @Test
  void eventsThatAreLostBetweenTwoWritesAreWrittenAgain() throws Exception {
    assertRedoesEventsAfter(20, 60, 100);
  }

  @Test
  void eventsThatAreLostWhileTheTaskIsIdleAreWrittenAgain() throws Exception {
    assertRedoesEventsAfter(20, 100, 100);
  }

  /** Runs the task, and sets the server back to one position once the task reaches another. */
  private static void assertRedoesEventsAfter(long kept, long reached, long last) throws Exception {
    AtomicBoolean lost = new AtomicBoolean();
    AtomicLong positionAfterLoss = new AtomicLong();
    LongFunction<Optional<Event>> source =
        position -> {
          if (lost.get()) {
            positionAfterLoss.set(position);
          } else if (position == kept) {
            redis.save();
          } else if (position == reached) {
            setBack();
            lost.set(true);
          }
          long number = position + 2; // numbers need not be consecutive
          return number > last ? Optional.empty() : Optional.of(new Event(number, "e" + number));
        };

    try (LeaseProvider leases = InMemoryLeases.create()) {
      Singleton task =
          Singleton.builder(leases, LeaseSettings.of("events", "a", Duration.ofMinutes(2)))
              .start(new EventAppender(redis, script, source));
      awaitUntil(() -> positionAfterLoss.get() == last);
      task.shutdown().toCompletableFuture().get(JavaProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    assertThat(list())
        .isEqualTo(LongStream.rangeClosed(1, last / 2).mapToObj(i -> "e" + 2 * i).toList());
  }

  @Test
  void aRepeatedRequestAppendsNothing() {
    assertThat(call(FORMER, "1", "e1", "0")).isEqualTo("1");
    assertThat(call(FORMER, "1", "e1", "0")).isEqualTo("1");

    assertThat(list()).containsExactly("e1");
  }

  @Test
  void aFormerHolderIsRejected() {
    call(FORMER, "1", "e1", "0");
    assertThat(call(SUCCESSOR)).isEqualTo("1");

    assertThatThrownBy(() -> call(FORMER, "2", "e2", "1")).hasMessageContaining("STALE");
    assertThatThrownBy(() -> call(FORMER)).hasMessageContaining("STALE");
    assertThat(list()).containsExactly("e1");
  }

  @Test
  void aFormerHolderCausesNoGapOrRepeatWhenTheSuccessorsTokenIsLost() {
    call(FORMER, "1", "e1", "0");
    redis.save();
    call(FORMER, "2", "e2", "1");
    call(SUCCESSOR, "3", "e3", "2");
    call(SUCCESSOR, "4", "e4", "3");
    setBack();

    assertThat(call(FORMER, "3", "e3", "2")).isEqualTo("1");
    assertThat(call(FORMER, "2", "e2", "1")).isEqualTo("2");
    assertThat(call(SUCCESSOR, "5", "e5", "4")).isEqualTo("2");
    assertThatThrownBy(() -> call(FORMER, "3", "e3", "2")).hasMessageContaining("STALE");
    assertThat(call(SUCCESSOR, "3", "e3", "2")).isEqualTo("3");
    assertThat(list()).containsExactly("e1", "e2", "e3");
  }

  /** As doubles, all these numbers are equal. */
  @Test
  void largeNumbersCauseNoRepeatOrGap() {
    long first = 1_850_000_000_000_000_000L;
    call(FORMER, "" + first, "e0", "0");
    call(FORMER, "" + (first + 1), "e1", "" + first);

    assertThat(call(FORMER, "" + (first + 1), "e1", "" + first)).isEqualTo("" + (first + 1));
    call(FORMER, "" + (first + 4), "e4", "" + (first + 3));

    assertThat(list()).containsExactly("e0", "e1");
  }

  /** Such a caller may ignore the result, and would otherwise lose every event. */
  @Test
  void aWriteWithoutAPositionFails() {
    assertThatThrownBy(() -> call(FORMER, "1", "e1")).hasMessageContaining("pass the position");
  }

  @Test
  void withTheManualsSettingsAWriteSurvivesAKill(@TempDir Path directory) throws Exception {
    try (RedisServer killed = RedisServer.start(directory, advisedSettings())) {
      call(killed.commands(), FORMER, "1", "e1", "0");
    }

    try (RedisServer restarted = RedisServer.start(directory, advisedSettings())) {
      assertThat(call(restarted.commands(), FORMER)).isEqualTo("1");
    }
  }

  @Test
  void configSetKeepsTheDataOfAServerThatHadOnlySnapshots(@TempDir Path directory)
      throws Exception {
    try (RedisServer killed = RedisServer.start(directory, List.of())) {
      RedisCommands<String, String> commands = killed.commands();
      call(commands, FORMER, "1", "e1", "0");
      commands.configSet("appendonly", "yes");
      awaitAsserted(() ->
          assertThat(commands.info("persistence"))
              .contains("aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"));
    }

    try (RedisServer restarted = RedisServer.start(directory, advisedSettings())) {
      assertThat(call(restarted.commands(), FORMER)).isEqualTo("1");
    }
  }

  private static List<String> advisedSettings() throws IOException {
    return Pattern.compile("`(append\\w+ \\w+)`")
        .matcher(Manual.page(PAGE))
        .results()
        .map(setting -> setting.group(1))
        .toList();
  }

  private static String call(String... arguments) {
    return call(redis, arguments);
  }

  private static String call(RedisCommands<String, String> commands, String... arguments) {
    return new EventAppender(commands, script, position -> Optional.empty()).call(arguments);
  }

  private static List<String> list() {
    return redis.lrange("{events}:list", 0, -1);
  }

  /** Loads the last saved state. The client sees no error, as after a silent reconnection. */
  private static void setBack() {
    redis.dispatch(
        CommandType.DEBUG,
        new StatusOutput<>(StringCodec.UTF8),
        new CommandArgs<>(StringCodec.UTF8).add("RELOAD").add("NOSAVE"));
  }

  private static String pageScript() throws IOException {
    String page = Manual.page(PAGE);
    assertThat(page).containsOnlyOnce("```lua");
    int start = page.indexOf('\n', page.indexOf("```lua"));
    return page.substring(start, page.indexOf("```", start));
  }
}
