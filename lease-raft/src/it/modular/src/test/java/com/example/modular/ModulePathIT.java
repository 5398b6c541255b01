package com.example.modular;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.JavaProcess;
import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ModulePathIT {

  @Test
  void runsWithLeaseholdOnTheModulePath(@TempDir Path directory) throws Exception {
    Path jar = Path.of(System.getProperty("application.jar"));

    String output =
        JavaProcess.run(
            0,
            directory,
            "--module-path=" + jar + File.pathSeparator + jar.resolveSibling("modules"),
            "--class-path=" + jar.resolveSibling("lib") + File.separator + "*",
            "--add-modules=ALL-DEFAULT",
            "--module=com.example.modular/com.example.modular.Main");

    assertThat(output).containsPattern("Token \\d+ from module io.leasehold.raft");
  }
}
