package io.leasehold.harness.shards;

import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Writes one JSON event per line. Each line reaches the operating system before {@link #accept}
 * returns, so killing the process loses no event. Confined to one strand.
 */
final class ShardEventFile implements Consumer<ShardEvent> {

  private final OutputStream out;

  /** Creates or truncates the file. */
  ShardEventFile(Path file) throws IOException {
    this.out = Files.newOutputStream(file);
  }

  @Override
  public void accept(ShardEvent event) {
    try {
      out.write((Wire.text(event) + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the event file", e);
    }
  }
}
