package com.example.mail;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.example.support.FreePorts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real Redis on loopback, and a connection to it. Closing kills the server. */
record RedisServer(Process process, RedisClient client, RedisCommands<String, String> commands)
    implements AutoCloseable {

  /** Starts a server that takes no snapshots by itself. Skips the test if Redis is missing. */
  static RedisServer start(Path directory, List<String> settings) throws IOException {
    int port = FreePorts.next();
    Path log = directory.resolve("redis.log");
    Files.writeString(
        directory.resolve("redis.conf"),
        "bind 127.0.0.1\nport " + port + "\nsave \"\"\n" + String.join("\n", settings));
    Process process = launch(directory, log);
    try {
      awaitAsserted(() -> assertThat(Files.readString(log)).contains("Ready to accept"));
      RedisClient client = RedisClient.create("redis://127.0.0.1:" + port);
      return new RedisServer(process, client, client.connect().sync());
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  private static Process launch(Path directory, Path log) {
    try {
      return new ProcessBuilder("redis-server", "./redis.conf")
          .directory(directory.toFile())
          .redirectErrorStream(true)
          .redirectOutput(log.toFile())
          .start();
    } catch (IOException missing) {
      return abort("redis-server is not on the PATH: " + missing.getMessage());
    }
  }

  @Override
  public void close() {
    client.shutdown();
    process.destroyForcibly().onExit().join();
  }
}
