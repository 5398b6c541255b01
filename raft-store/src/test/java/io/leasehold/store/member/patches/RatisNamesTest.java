package io.leasehold.store.member.patches;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.GrpcLogging;
import io.leasehold.store.member.health.StartChecks;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.util.ReflectionUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class RatisNamesTest {

  /** Returns the names that safety depends on, independently of the table under test. */
  static List<String> required() {
    return """
    org.apache.ratis.server.impl.ConfigurationManager configurations
    org.apache.ratis.server.impl.FollowerState stopped
    org.apache.ratis.server.impl.LeaderElection daemon server
    org.apache.ratis.server.impl.LeaderElection$ServerInterface initElection changeToLeader rejected
    org.apache.ratis.server.impl.LeaderStateImpl processor
    org.apache.ratis.server.impl.RaftServerImpl role state leaderElectionMetrics changeToFollowerAndPersistMetadata
    org.apache.ratis.server.impl.RoleInfo followerState leaderElection leaderState
    org.apache.ratis.server.impl.ServerState configurationManager updateConfiguration truncate persistMetadata
    org.apache.ratis.server.metrics.LeaderElectionMetrics electionTime
    org.apache.ratis.server.storage.RaftStorageImpl metaFile
    org.apache.ratis.server.storage.RaftStorageImpl$MetaFile ref
    """
        .transform(text -> List.of(text.split("\\s+")));
  }

  static Set<String> optional() throws IllegalAccessException {
    Set<String> names =
        new TreeSet<>(List.of(GrpcLogging.TCP_METRICS_CLASS, UnreadableMessages.STREAM_CLASS));
    for (Field constant : RatisNames.class.getDeclaredFields()) {
      if (constant.getType() == PrivateName.class) {
        String fullName = constant.get(null).toString();
        int dot = fullName.lastIndexOf('.');
        names.add(fullName.substring(0, dot));
        names.add(fullName.substring(dot + 1));
      }
    }
    names.removeAll(required());
    return names;
  }

  @Test
  void ratisOfTheBuildHasEveryName() {
    try (RecordedLog log = RecordedLog.of(RatisNames.class)) {
      RatisNames.check();

      assertThat(log.messages()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("required")
  void missingNameThatSafetyNeedsFailsTheStartEvenIfUnsupportedVersionsAreAllowed(
      String name, @TempDir Path directory) throws ReflectiveOperationException {
    assertStartFails(
        new Misspelling(name), directory, name + "X", "use Ratis " + RatisVersion.SUPPORTED);
  }

  /** Java 25 cannot deny the change, but throws the same exception for a closed final field. */
  @Test
  void deniedChangeOfAFinalFieldFailsTheStartAndNamesTheFlag(@TempDir Path directory)
      throws ReflectiveOperationException {
    Misspelling copies = new Misspelling("no such name");
    Object view = copies.copyOf(RatisNames.class).getField("ELECTION_VIEW").get(null);
    ((Field) view.getClass().getMethod("asField").invoke(view)).setAccessible(false);

    assertStartFails(copies, directory, "--enable-final-field-mutation=ALL-UNNAMED");
  }

  private static void assertStartFails(Misspelling copies, Path directory, String... texts)
      throws ReflectiveOperationException {
    // Ratis keeps the first class loader that it sees, which must not be this test's.
    var _ = ReflectionUtils.getClassLoader();
    StoreConfig config =
        StoreConfig.of("test", "n1", List.of(new Member("n1", "127.0.0.1", 7001)), directory)
            .withAllowUnsupportedRatis(true);
    Method run = copies.copyOf(StartChecks.class).getMethod("run", StoreConfig.class);

    assertThatThrownBy(() -> run.invoke(null, config))
        .cause()
        .isInstanceOf(StoreStartException.class)
        .hasMessageContaining("lease safety")
        .hasMessageContainingAll(texts);
  }

  @ParameterizedTest
  @MethodSource("optional")
  void anyOtherMissingNameCausesOneWarning(String name) throws ReflectiveOperationException {
    try (RecordedLog log = RecordedLog.of(RatisNames.class)) {
      new Misspelling(name).copyOf(RatisNames.class).getMethod("check").invoke(null);

      assertThat(log.warningsWith(name + "X")).hasSize(1).isEqualTo(log.messages());
    }
  }

  /** Loads copies of two packages, and appends an X to one string constant of the table. */
  private static final class Misspelling extends ClassLoader {

    private final String misspelled;

    Misspelling(String misspelled) {
      super(RatisNames.class.getClassLoader());
      this.misspelled = misspelled;
    }

    Class<?> copyOf(Class<?> type) throws ClassNotFoundException {
      return loadClass(type.getName());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.matches("io.leasehold.store.member.(replica|health|patches).*")) {
        return super.loadClass(name, resolve);
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        String code = new String(in.readAllBytes(), ISO_8859_1);
        if (name.equals(RatisNames.class.getName())) {
          code = code.replace(constant(misspelled), constant(misspelled + "X"));
        }
        return defineClass(name, code.getBytes(ISO_8859_1), 0, code.length());
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    /** Encodes a short ASCII string as a class file does: a tag, two bytes of length, the text. */
    private static String constant(String text) {
      return "\1\0" + (char) text.length() + text;
    }
  }
}
