package io.leasehold.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/** Compiles the Java blocks of Markdown pages on the class path of the calling test. */
public final class DocumentedJava {

  private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
  private static final Pattern PUBLIC_TYPE = Pattern.compile("public (?:class|record) (\\w+)");

  private DocumentedJava() {}

  /**
   * Asserts that every block compiles. A block with imports or a public type must compile
   * unchanged; the others are wrapped in {@code context}.
   *
   * @param context the imports and the start of a class body, for the names that fragments assume
   * @return the number of blocks
   */
  public static int assertCompiles(List<Path> pages, String context, Path directory)
      throws IOException {
    return assertCompiles(pages, _ -> true, context, directory);
  }

  /** The same for the selected blocks, if the others need another class path. */
  public static int assertCompiles(
      List<Path> pages, Predicate<String> selected, String context, Path directory)
      throws IOException {
    List<String> files = new ArrayList<>();
    for (Path page : pages) {
      for (var block : BLOCK.matcher(Files.readString(page)).results().toList()) {
        String code = block.group(1);
        if (!selected.test(code)) {
          continue;
        }
        String name = page.getFileName().toString().replaceAll("\\W", "_") + files.size();
        String type =
            PUBLIC_TYPE
                .matcher(code)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse(name);
        String source =
            type.equals(name) && !code.startsWith("import ")
                ? context.replace("class Context", "abstract class " + name) + asMember(code) + "}"
                : code;
        files.add(Files.writeString(directory.resolve(type + ".java"), source).toString());
      }
    }
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-implicit:none",
                "-encoding",
                "UTF-8",
                "-cp",
                System.getProperty("java.class.path")));
    arguments.addAll(files);
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);

    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(writer, writer, arguments.toArray(String[]::new));

    assertThat(status).as("%s", output).isZero();
    return files.size();
  }

  private static String asMember(String code) {
    return code.startsWith("@") ? code : "void example() throws Exception {\n" + code + "}";
  }
}
