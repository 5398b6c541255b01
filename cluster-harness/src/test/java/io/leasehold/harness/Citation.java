package io.leasehold.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A reference to the manual in a message or comment: {@code page.md} or {@code page.md, Heading}.
 */
record Citation(Path source, String page, Optional<String> heading) {

  private static final String CONCATENATION = "\"\\s*\\+\\s*\"";
  private static final String NEXT_LINE_OF_COMMENT = "\\R *(?:\\*|//|#) +";
  private static final String PAGE = "(?<![\\w./-])((?:\\.\\./|[a-z]+/)*[a-z-]+\\.md)\\b";

  /** Starts with a capital, unless that begins a number such as P8, and ends with its clause. */
  private static final String HEADING = "([A-Z](?!\\d).*?)(?=[)\";]|\\.\\s|\\R|$)";

  private static final Pattern CITATION = Pattern.compile(PAGE + "(?:, \"?" + HEADING + ")?");

  /** Returns the citations in a file, or in all files below a directory. */
  static List<Citation> allIn(Path path) throws IOException {
    List<Citation> citations = new ArrayList<>();
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        // Unlike Files.readString, this accepts a file that is not text.
        String text = new String(Files.readAllBytes(file), UTF_8);
        Matcher found =
            CITATION.matcher(
                text.replaceAll(CONCATENATION, "").replaceAll(NEXT_LINE_OF_COMMENT, " "));
        while (found.find()) {
          citations.add(new Citation(file, found.group(1), Optional.ofNullable(found.group(2))));
        }
      }
    }
    return citations;
  }

  /** Returns the citations of a page or heading that the repository at {@code root} lacks. */
  static List<Citation> broken(List<Citation> citations, Path root) throws IOException {
    List<Citation> broken = new ArrayList<>();
    for (Citation citation : citations) {
      if (!citation.resolves(root)) {
        broken.add(citation);
      }
    }
    return broken;
  }

  private boolean resolves(Path root) throws IOException {
    Optional<Path> file =
        Stream.of(source.getParent(), root, root.resolve("docs"), root.resolve("docs/internals"))
            .map(directory -> directory.resolve(page))
            .filter(Files::isRegularFile)
            .findFirst();
    return file.isPresent()
        && (heading.isEmpty() || MarkdownLinks.headings(file.get()).contains(heading.get()));
  }
}
