package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code chaos} fails on real members whose store has a planted fault. The patched class precedes
 * the class path of the run's processes. {@link ChaosSmokeIT} shows a run without one.
 */
@Tag("chaos")
@Isolated
final class ChaosPlantedFaultsIT {

  private static final Path STORE = Path.of("../raft-store/src/main/java/io/leasehold/store");

  /** A former holder's save needs a race with the end of its grant, which a run may lack. */
  private static final int SEEDS_MAX = 6;

  @TempDir private Path directory;

  /** Each with a pattern of the rules that it must violate. */
  enum PlantedFault {
    CHECKPOINT_SAVED_BY_A_FORMER_HOLDER(
        "S27",
        "core/CheckpointRules",
        "lease -> lease.isValidFor(session, token)",
        "lease -> true"),
    CHECKPOINT_LOST_WITH_ITS_GRANT(
        "S27",
        "core/Grants",
        "emit(how, byOwnCommand);",
        "emit(how, byOwnCommand); transaction.removeCheckpoint(lease.name());"),
    READ_WITHOUT_A_CONFIRMATION(
        "S2[47]",
        "member/replica/ReplicaParts",
        "readIndex::confirm",
        "() -> CompletableFuture.completedFuture(new ReadIndex.Commit(0, 0, 0))");

    private final String rule;
    private final String file;
    private final String original;
    private final String replacement;

    PlantedFault(String rule, String type, String original, String replacement) {
      this.rule = rule;
      this.file = type + ".java";
      this.original = original;
      this.replacement = replacement;
    }
  }

  @ParameterizedTest
  @EnumSource
  void runFailsOnTheExpectedRule(PlantedFault fault) throws Exception {
    String patched = compile(fault, Program.CLASS_PATH) + File.pathSeparator + Program.CLASS_PATH;
    Program.Result run = chaos(patched, 1);
    for (int seed = 2; run.exitCode() == 0 && seed <= SEEDS_MAX; seed++) {
      run = chaos(patched, seed);
    }

    assertThat(run.exitCode()).as(run.output()).isEqualTo(1);
    assertThat(run.output())
        .containsPattern("(?m)^" + fault.rule + " .* FAILED ")
        .containsPattern("This compressed history reproduces " + fault.rule);
  }

  private Program.Result chaos(String classPath, int seed) throws IOException {
    return leasehold("chaos", "--safety-only", "--seed=" + seed, "--faults=pause", "--duration=20s")
        .arguments("--leases=1", "--clients=1", "--report=" + directory.resolve("report-" + seed))
        .options("-Dleasehold.class.path=" + classPath)
        .run();
  }

  private Path compile(PlantedFault fault, String classPath) throws IOException {
    String source = Files.readString(STORE.resolve(fault.file));
    assertThat(source).containsOnlyOnce(fault.original);
    Path file = directory.resolve(Path.of(fault.file).getFileName());
    Files.writeString(file, source.replace(fault.original, fault.replacement));
    Path classes = directory.resolve("classes");
    String[] arguments = {"-proc:none", "-cp", classPath, "-d", "" + classes, "" + file};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return classes;
  }
}
