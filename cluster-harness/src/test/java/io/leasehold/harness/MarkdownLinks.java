package io.leasehold.harness;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves the relative links of Markdown files, with GitHub's rules for heading anchors. */
final class MarkdownLinks {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]\\n]+]: +)([^)\\s]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");

  private MarkdownLinks() {}

  /** Lists the Markdown files, except in build output and hidden directories other than .github. */
  static List<Path> pages(Path directory) throws IOException {
    List<Path> pages = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".md")) {
          pages.add(entry);
        } else if (Files.isDirectory(entry, NOFOLLOW_LINKS)
            && !name.matches("target|\\.(?!github$).*")) {
          pages.addAll(pages(entry));
        }
      }
    }
    return pages;
  }

  /** Returns {@code page: link} for each link to a missing file or heading. */
  static List<String> broken(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages(root)) {
      Matcher links = LINK.matcher(prose(page).replaceAll("`[^`]*`", "code"));
      while (links.find()) {
        URI link = URI.create(links.group(1));
        if (!link.isAbsolute() && !resolves(page, link)) {
          broken.add(root.relativize(page) + ": " + link);
        }
      }
    }
    return broken;
  }

  /** Returns the text of a page's headings. */
  static List<String> headings(Path page) throws IOException {
    return HEADING.matcher(prose(page)).results().map(each -> each.group(1).strip()).toList();
  }

  private static boolean resolves(Path page, URI link) throws IOException {
    Path target = link.getPath().isEmpty() ? page : page.resolveSibling(link.getPath());
    if (link.getFragment() == null) {
      return Files.exists(target);
    }
    return Files.isRegularFile(target) && anchors(target).contains(link.getFragment());
  }

  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (String heading : headings(page)) {
      String slug =
          heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }
}
