package io.leasehold.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PathCaseTest {

  private static final Set<String> NOT_SOURCES = Set.of(".git", "target");

  @Test
  void noTwoPathsOfTheRepositoryDifferOnlyInCase() {
    List<String> paths = pathsIn(new File("../.."), "").toList();

    assertThat(paths).contains("LICENSE", ".github/CONTRIBUTING.md");
    assertThat(PathCase.clashes(paths.stream())).isEmpty();
  }

  @Test
  void fileClashesWithTheParentOfAnotherPath() {
    assertThat(PathCase.clashes(Stream.of("a/LICENSE", "a/license/x", "a/licenses", "b/license")))
        .containsExactly(Set.of("a/LICENSE", "a/license"));
  }

  private static Stream<String> pathsIn(File directory, String prefix) {
    return Stream.ofNullable(directory.listFiles())
        .flatMap(Stream::of)
        .filter(file -> !NOT_SOURCES.contains(file.getName()))
        .flatMap(file ->
            Stream.concat(
                Stream.of(prefix + file.getName()), pathsIn(file, prefix + file.getName() + "/")));
  }
}
