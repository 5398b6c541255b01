package io.leasehold.server.cli;

import static io.leasehold.testing.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.StringWriter;
import java.util.stream.Stream;

/** A {@code watch} command that runs until it is closed. */
final class Watching implements AutoCloseable {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Thread thread;

  Watching(String... options) {
    String[] args = Stream.concat(Stream.of("watch"), Stream.of(options)).toArray(String[]::new);
    thread = new Thread(() -> Run.execute(out, err, args), "watch");
    thread.start();
  }

  /** Waits until stdout has these texts in order. */
  void awaitOutput(String... texts) {
    awaitAsserted(() -> assertThat(out()).as(err()).containsSubsequence(texts));
  }

  String out() {
    return Run.lines(out);
  }

  String err() {
    return Run.lines(err);
  }

  @Override
  public void close() {
    thread.interrupt();
    await().until(() -> !thread.isAlive());
  }
}
