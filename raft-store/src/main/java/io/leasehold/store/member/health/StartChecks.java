package io.leasehold.store.member.health;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.patches.HostResolverProvider;
import io.leasehold.store.member.patches.RatisNames;
import io.leasehold.store.member.patches.RatisVersion;
import io.leasehold.store.member.storage.StartFailures;
import io.leasehold.store.member.storage.table.NativeLibrary;
import io.leasehold.store.protocol.codec.UnsafeAccess;
import java.util.Optional;
import org.apache.ratis.util.ReflectionUtils;

/** Checks the settings and prepares the host process before a node opens its data. */
public final class StartChecks {

  private static final QueuedLogger LOG = QueuedLogger.of(StartChecks.class);

  private StartChecks() {}

  /**
   * Runs all checks. Call this before any other use of Ratis or RocksDB.
   *
   * @throws StoreStartException if a node cannot run in this process
   */
  public static void run(StoreConfig config) {
    Optional<String> mistake = NewDirectoryCheck.of(config.folder());
    if (mistake.isPresent()) {
      throw new StoreStartException(mistake.get(), null);
    }
    ConfigWarnings.of(config).forEach(LOG::warn);
    try {
      StartFailures.requireFileDescriptors(config);
      StartFailures.requireMd5();
      RatisVersion.check(ReflectionUtils.class.getClassLoader(), config.allowUnsupportedRatis());
      pinRatisClassLoader();
      RatisNames.check();
      UnsafeAccess.require(problem -> new StoreStartException(problem, null));
      NativeLibrary.load(Layout.root(config));
      HostResolverProvider.register();
      for (Member member : config.members()) {
        Optional<String> problem = HostResolverProvider.problem(member);
        if (problem.isPresent()) {
          throw new StoreStartException(problem.get(), null);
        }
      }
    } catch (RuntimeException | LinkageError e) {
      throw StartFailures.explain(config, e);
    }
  }

  /**
   * Ratis loads classes by name, ours included, through the context class loader of the first
   * thread that does so. That loader need not see them: a common pool thread's does not in a Spring
   * Boot jar.
   */
  private static void pinRatisClassLoader() {
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    thread.setContextClassLoader(StartChecks.class.getClassLoader());
    try {
      var _ = ReflectionUtils.getClassLoader();
    } finally {
      thread.setContextClassLoader(original);
    }
  }
}
