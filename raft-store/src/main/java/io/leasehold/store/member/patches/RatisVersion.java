package io.leasehold.store.member.patches;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * Rejects untested Ratis versions, because the store's safety relies on Ratis internals.
 *
 * <p>A version counts only if it is in the same jar as the classes in use: another library may
 * bundle a relocated Ratis along with its metadata. The manifest is ignored, since a shaded jar has
 * the application's.
 */
public final class RatisVersion {

  static final String SUPPORTED = "3.3.1";

  private static final QueuedLogger LOG = QueuedLogger.of(RatisVersion.class);

  /** A Ratis jar, and one class that only this jar has. */
  private record Artifact(String name, String classFile) {}

  private static final List<Artifact> ARTIFACTS =
      List.of(
          new Artifact("ratis-client", "org/apache/ratis/client/RaftClient.class"),
          new Artifact("ratis-common", "org/apache/ratis/conf/RaftProperties.class"),
          new Artifact("ratis-grpc", "org/apache/ratis/grpc/GrpcFactory.class"),
          new Artifact("ratis-metrics-api", "org/apache/ratis/metrics/MetricRegistries.class"),
          new Artifact("ratis-proto", "org/apache/ratis/proto/RaftProtos.class"),
          new Artifact("ratis-server", "org/apache/ratis/server/impl/RaftServerImpl.class"),
          new Artifact("ratis-server-api", "org/apache/ratis/server/RaftServer.class"));

  private RatisVersion() {}

  /**
   * Checks every Ratis artifact. Logs a warning if repackaging has removed the version files.
   *
   * @throws StoreStartException if one has another version, unless that is allowed
   */
  public static void check(ClassLoader loader, boolean allowUnsupported) {
    List<String> unsupported = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (Artifact artifact : ARTIFACTS) {
      Optional<String> version = version(loader, artifact);
      if (version.isEmpty()) {
        unknown.add(artifact.name());
      } else if (!version.get().equals(SUPPORTED)) {
        unsupported.add(artifact.name() + " " + version.get());
      }
    }
    if (!unsupported.isEmpty()) {
      String problem =
          "unsupported Ratis version (%s): lease safety is verified only with Ratis %s"
              .formatted(String.join(", ", unsupported), SUPPORTED);
      if (!allowUnsupported) {
        throw new StoreStartException(
            problem
                + "; pin these artifacts to that version, or accept the risk with allow-unsupported-ratis",
            null);
      }
      LOG.warn("{}; continuing because allow-unsupported-ratis is set", problem);
    } else if (!unknown.isEmpty()) {
      LOG.warn(
          "Cannot verify that {} have version {}; keep META-INF/maven/org.apache.ratis when repackaging",
          unknown,
          SUPPORTED);
    }
  }

  private static Optional<String> version(ClassLoader loader, Artifact artifact) {
    URL classFile = loader.getResource(artifact.classFile());
    if (classFile == null) {
      return Optional.empty();
    }
    String jar = classFile.toString().replace(artifact.classFile(), "");
    String pom = "META-INF/maven/org.apache.ratis/" + artifact.name() + "/pom.properties";
    return read(loader, jar, pom).or(() -> read(loader, jar, "ratis-version.properties"));
  }

  private static Optional<String> read(ClassLoader loader, String jar, String resource) {
    try {
      for (URL candidate : Collections.list(loader.getResources(resource))) {
        if (candidate.toString().equals(jar + resource)) {
          var connection = candidate.openConnection();
          connection.setUseCaches(false); // A cached jar would stay open after a redeployment.
          try (InputStream in = connection.getInputStream()) {
            Properties properties = new Properties();
            properties.load(in);
            return Optional.ofNullable(properties.getProperty("version"));
          }
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + jar + resource, e);
    }
  }
}
