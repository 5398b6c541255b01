package com.example.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PageIT {

  @Test
  void theManualShowsTheTestedTasks() throws IOException {
    for (String type : List.of("OutboxRelay", "EventConsumer")) {
      String source = source(type);

      assertThat(Manual.java("other-stores.md", "class " + type))
          .isEqualTo(source.substring(source.indexOf("import")));
    }
  }

  @Test
  void theManualShowsTheTestedSetup() throws IOException {
    for (String text : List.of("Admin.create", "new OutboxRelay", "new EventConsumer")) {
      assertThat(source("Tasks")).containsIgnoringWhitespaces(Manual.java("other-stores.md", text));
    }
  }

  private static String source(String type) throws IOException {
    return Files.readString(Path.of("src/main/java/com/example/events", type + ".java"));
  }
}
