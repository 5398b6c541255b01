package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs a {@link FuzzTarget} under Jazzer. With Jazzer's jars and the test class path:
 *
 * <pre>
 * mkdir corpus
 * java -Xmx256m com.code_intelligence.jazzer.Jazzer \
 *     --target_class=io.leasehold.store.member.storage.JazzerEntry --target_args=BACKUP \
 *     '--instrumentation_includes=io.leasehold.**' \
 *     -rss_limit_mb=1024 -timeout=10 -max_total_time=20 corpus
 * </pre>
 */
public final class JazzerEntry {

  private static FuzzTarget target;
  private static Path dir;

  private JazzerEntry() {}

  public static void fuzzerInitialize(String[] args) throws IOException {
    target = FuzzTarget.valueOf(args[0]);
    dir = Files.createTempDirectory("leasehold-fuzz-");
    Files.write(Path.of("corpus", "valid"), target.prepare(dir));
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    target.check(dir, input);
  }

  public static void fuzzerTearDown() throws IOException {
    PlatformFiles.CURRENT.deleteTree(dir);
  }
}
