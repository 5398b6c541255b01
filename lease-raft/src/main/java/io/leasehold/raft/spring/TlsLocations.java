package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.verbatim;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.text.Quoted;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;

/** Resolves the TLS properties that name a file, as a path or in Spring's resource syntax. */
final class TlsLocations {

  private static final List<String> PROPERTIES =
      List.of(
          "tls.key",
          "tls.certificates",
          "tls.trusted",
          "tls.password-file",
          "tls.trusted-password-file",
          "tls.client-key",
          "tls.client-certificates",
          "tls.client-password-file");

  private TlsLocations() {}

  /**
   * Returns the file for a location. A resource inside a jar is copied to a private temporary file.
   *
   * @throws LeaseholdPropertyException if such a resource cannot be read
   */
  static Path resolve(String property, String location) {
    String text = LeaseholdProperties.text(location).orElse(location);
    if (exists(location)) {
      return Path.of(location);
    }
    if (!text.startsWith("file:") && !text.startsWith("classpath:")) {
      return LeaseholdProperties.checked("leasehold." + property, () -> Path.of(text));
    }
    Resource resource = new DefaultResourceLoader().getResource(text);
    try {
      return resource.isFile() ? resource.getFile().toPath() : copy(resource);
    } catch (IOException e) {
      throw invalid(property, "cannot read %s: %s".formatted(Quoted.text(text), e.getMessage()));
    }
  }

  private static boolean exists(String path) {
    try {
      return Files.exists(Path.of(path));
    } catch (InvalidPathException notAPath) {
      return false;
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

  /**
   * Names the property behind a missing file. The application's own configuration bean may not use
   * the properties, so only the files in use are checked.
   *
   * @throws LeaseholdPropertyException if such a file is missing
   */
  static void requireExisting(Optional<TlsFiles> tls, Environment environment) {
    List<Path> missing =
        tls.stream().flatMap(TlsLocations::paths).filter(Files::notExists).toList();
    if (missing.isEmpty()) {
      return;
    }
    for (String property : PROPERTIES) {
      Optional<Path> file =
          verbatim(Binder.get(environment).bind("leasehold." + property, String.class).orElse(null))
              .map(location -> resolve(property, location))
              .filter(missing::contains);
      if (file.isPresent()) {
        throw invalid(property, "there is no file " + Quoted.text(file.get().toString()));
      }
    }
  }

  private static Stream<Path> paths(TlsFiles files) {
    return Stream.concat(
        Stream.of(files.key(), files.certificates(), files.trusted()),
        Stream.of(files.password(), files.trustedPassword())
            .flatMap(password -> password.flatMap(TlsPassword::file).stream()));
  }

  private static LeaseholdPropertyException invalid(String property, String cause) {
    return new LeaseholdPropertyException(
        "Invalid leasehold.%s: %s".formatted(property, cause), null);
  }
}
