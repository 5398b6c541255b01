package com.example.stores;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class PageIT {

  private static final String PAGE = Manual.readmeOf("stores");

  @Test
  void theReadmeShowsTheCompiledCode() throws IOException {
    assertThat(source("MongoFence")).containsIgnoringWhitespaces(Manual.java(PAGE, "startSession"));
    assertThat(source("S3Fence")).containsIgnoringWhitespaces(Manual.java(PAGE, "putObject"));
  }

  private static String source(String type) throws IOException {
    return Files.readString(Path.of("src/main/java/com/example/stores", type + ".java"));
  }
}
