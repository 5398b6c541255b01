package io.leasehold.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

final class ServerJarIT {

  private static final String JAR = "target/leasehold-server.jar";
  private static final String PACKAGE = "io/leasehold/server/";

  @Test
  void containsNoFaultInjectorOrOtherTestTooling() throws IOException {
    try (JarFile jar = new JarFile(JAR)) {
      assertThat(jar.stream().filter(JarEntry::isDirectory).map(JarEntry::getName))
          .filteredOn(name -> name.matches(PACKAGE + ".+"))
          .map(name -> name.substring(PACKAGE.length()))
          .containsExactlyInAnyOrder("cli/", "client/", "http/", "node/", "run/", "wire/");
      assertThat(jar.getEntry("io/leasehold/harness/")).isNull();
      assertThat(jar.getEntry("META-INF/services/io.leasehold.server.cli.ExtraCommand")).isNull();
    }
  }

  @Test
  void keepsItsLicenceAndTheMetadataOfBothNettyVersions() throws IOException {
    try (JarFile jar = new JarFile(JAR)) {
      assertThat(jar.stream().map(JarEntry::getName))
          .contains(
              "META-INF/LICENSE",
              "META-INF/licenses/netty-tcnative/LICENSE.boringssl.txt",
              "META-INF/maven/ch.qos.logback/logback-core/pom.properties",
              "META-INF/maven/io.netty/netty-handler/pom.properties",
              "META-INF/ratis-thirdparty/META-INF/maven/io.netty/netty-handler/pom.properties");
    }
  }

  @Test
  void noTwoPathsDifferOnlyInCase() throws IOException {
    try (JarFile jar = new JarFile(JAR)) {
      assertThat(PathCase.clashes(jar.stream().map(JarEntry::getName))).isEmpty();
    }
  }

  @Test
  void manifestGrantsTheAccessThatTheServerNeeds() throws IOException {
    try (JarFile jar = new JarFile(JAR)) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Add-Opens"))
          .contains("java.base/java.io", "java.base/java.lang", "java.base/sun.nio.fs");
      assertThat(jar.getManifest().getMainAttributes().getValue("Enable-Final-Field-Mutation"))
          .isEqualTo("ALL-UNNAMED");
      assertThat(jar.isMultiRelease()).isTrue();
    }
  }
}
