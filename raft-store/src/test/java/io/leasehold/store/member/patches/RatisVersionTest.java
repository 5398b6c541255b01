package io.leasehold.store.member.patches;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RatisVersionTest {

  private static final String SERVER = "org/apache/ratis/server/impl/RaftServerImpl.class";
  private static final String COMMON = "org/apache/ratis/conf/RaftProperties.class";
  private static final String POM = "META-INF/maven/org.apache.ratis/ratis-server/pom.properties";
  private static final String VERSION_FILE = "ratis-version.properties";

  @TempDir Path root;

  @Test
  void versionOfTheBuildIsSupported() {
    assertThatCode(() -> RatisVersion.check(getClass().getClassLoader(), false))
        .doesNotThrowAnyException();
  }

  @Test
  void oneArtifactOfAnotherVersionIsRejectedUnlessAllowed() throws IOException {
    URL[] jars = {jar(RatisVersion.SUPPORTED, COMMON, VERSION_FILE), jar("3.2.0", SERVER, POM)};

    assertStartFails(
        () -> check(false, jars),
        "(ratis-server 3.2.0)",
        RatisVersion.SUPPORTED,
        "allow-unsupported-ratis");
    assertThatCode(() -> check(true, jars)).doesNotThrowAnyException();
  }

  @Test
  void shadedJarWithoutMavenMetadataIsChecked() {
    assertThatThrownBy(() -> check(false, jar("9.0.0", COMMON, SERVER, VERSION_FILE)))
        .hasMessageContaining("ratis-common 9.0.0, ratis-server 9.0.0");
  }

  @Test
  void relocatedCopyInAnotherLibraryIsIgnored() throws IOException {
    URL library = jar("2.5.1", "shaded/" + SERVER, POM, VERSION_FILE);

    assertThatCode(() -> check(false, library, jar(RatisVersion.SUPPORTED, SERVER, POM)))
        .doesNotThrowAnyException();
  }

  @Test
  void jarWithoutVersionFilesIsAccepted() {
    assertThatCode(() -> check(false, jar("unknown", SERVER))).doesNotThrowAnyException();
  }

  private static void check(boolean allowUnsupported, URL... jars) throws IOException {
    try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      RatisVersion.check(loader, allowUnsupported);
    }
  }

  private URL jar(String version, String... entries) throws IOException {
    Path jar = root.resolve("my lib " + version + ".jar");
    try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String entry : entries) {
        out.putNextEntry(new ZipEntry(entry));
        out.write(("version=" + version).getBytes(UTF_8));
      }
    }
    return jar.toUri().toURL();
  }
}
