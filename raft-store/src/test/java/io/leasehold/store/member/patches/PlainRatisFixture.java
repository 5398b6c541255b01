package io.leasehold.store.member.patches;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts a {@link PlainServer} for each test. */
abstract class PlainRatisFixture {

  @AutoClose PlainServer n1;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    n1 = new PlainServer(folder);
    n1.start();
  }
}
