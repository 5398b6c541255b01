package io.leasehold.raft.spring;

import io.leasehold.raft.internal.config.Syntax;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;

/** Resolves the TLS properties that name a file, as a path or in Spring's resource syntax. */
final class TlsLocations {

  private TlsLocations() {}

  /**
   * Returns the file for a location. A resource inside a jar is copied to a private temporary file.
   *
   * @throws IllegalArgumentException if such a resource cannot be read
   */
  static Path resolve(String text) {
    if (!text.startsWith("file:") && !text.startsWith("classpath:")) {
      return Syntax.FILE.parse(text);
    }
    Resource resource = new DefaultResourceLoader().getResource(text);
    try {
      return resource.isFile() ? resource.getFile().toPath() : copy(resource);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read it: " + e.getMessage(), e);
    }
  }

  private static Path copy(Resource resource) throws IOException {
    try (InputStream in = resource.getInputStream()) {
      Path file = privateDirectory().resolve("resource");
      file.toFile().deleteOnExit();
      Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
      return file;
    }
  }

  /** Creates a directory that only this user can read, and that is deleted at exit once empty. */
  static Path privateDirectory() throws IOException {
    Path directory = Files.createTempDirectory("leasehold-tls-");
    directory.toFile().deleteOnExit();
    return directory;
  }
}
