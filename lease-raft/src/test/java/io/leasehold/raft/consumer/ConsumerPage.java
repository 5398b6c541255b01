package io.leasehold.raft.consumer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of the complete consumer in docs/tasks.md. */
record ConsumerPage(String tables, String consumer, String start) {

  static ConsumerPage read() throws IOException {
    String page = Files.readString(Path.of("../docs/tasks.md"));
    List<String> blocks =
        Pattern.compile("(?s)```\\w+\n(.*?)```")
            .matcher(page.substring(page.indexOf("### A complete consumer")))
            .results()
            .map(block -> block.group(1))
            .toList();
    return new ConsumerPage(
        blocks.get(0), "package com.example.invoicing;\n\n" + blocks.get(1), blocks.get(2));
  }
}
