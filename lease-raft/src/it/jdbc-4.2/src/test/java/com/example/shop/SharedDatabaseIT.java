package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.JavaProcess;
import com.example.support.Manual;
import com.example.support.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs three test classes on one PostgreSQL. The second has a context of its own, because it mocks
 * the job. Spring pauses the other context meanwhile, and then resumes it with its smaller tokens.
 */
final class SharedDatabaseIT {

  private static final List<Class<?>> TEST_CLASSES =
      List.of(OrderConsumerTest.class, ReportServiceTest.class, ReportJobTest.class);

  @ParameterizedTest(name = "reversed: {0}")
  @ValueSource(booleans = {false, true})
  void testClassesPassInBothOrders(boolean reversed, @TempDir Path data, @TempDir Path directory)
      throws Exception {
    List<String> classes = new ArrayList<>(TEST_CLASSES.stream().map(Class::getName).toList());
    if (reversed) {
      Collections.reverse(classes);
    }
    try (Postgres database = Postgres.start(data)) {
      List<String> arguments = new ArrayList<>();
      arguments.add("-Dspring.datasource.url=" + database.url());
      arguments.add("-D" + Migrations.write(directory));
      arguments.addAll(List.of("-cp", JavaProcess.CLASS_PATH, TestRunner.class.getName()));
      arguments.addAll(classes);

      assertThat(JavaProcess.run(0, directory, arguments.toArray(String[]::new)))
          .containsSubsequence(classes.stream().map(name -> "Passed " + name).toList());
    }
  }

  @Test
  void manualPrintsTheTestedSources() throws IOException {
    assertThat(Manual.page("quickstart.md"))
        .contains(source("test", "InMemoryLeasesConfiguration", "package"))
        .contains("@Sql(statements = \"delete from fencing\")", "@DirtiesContext");
    assertThat(Manual.page("jobs.md"))
        .contains(source("main", "ReportJob", "import"))
        .contains(source("main", "ReportService", "import"));
    assertThat(Manual.page("spring.md")).contains(source("main", "OrderConsumer", "import"));
    assertThat(Manual.page("tasks.md")).contains("Partitions.partitionOf(\"customer-17\", 6)");
  }

  private static String source(String root, String type, String from) throws IOException {
    String source =
        Files.readString(Path.of("../jdbc-4.2/src", root, "java/com/example/shop", type + ".java"));
    return source.substring(source.indexOf(from));
  }
}
