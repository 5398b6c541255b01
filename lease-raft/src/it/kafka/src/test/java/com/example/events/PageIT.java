package com.example.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class PageIT {

  private static final String PAGE = Manual.readmeOf("kafka");

  @Test
  void theReadmeShowsTheTestedSetup() throws IOException {
    for (String text :
        List.of("Admin.create", "new OutboxRelay", "new EventConsumer", "new LedgerConsumer")) {
      assertThat(source("Tasks")).containsIgnoringWhitespaces(Manual.java(PAGE, text));
    }
  }

  @Test
  void theReadmeShowsTheTestedDependencies() throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));
    String kafka = pom.replaceFirst("(?s).*<kafka.version>(.*?)<.*", "$1");
    List<String> printed =
        Pattern.compile("(?s)<dependency>.*?</dependency>")
            .matcher(Manual.page(PAGE))
            .results()
            .map(MatchResult::group)
            .toList();

    assertThat(printed.toString()).contains("kafka-clients", "slf4j-api");
    for (String dependency : printed) {
      assertThat(pom.replace("${kafka.version}", kafka)).containsIgnoringWhitespaces(dependency);
    }
  }

  private static String source(String type) throws IOException {
    return Files.readString(Path.of("src/main/java/com/example/events", type + ".java"));
  }
}
