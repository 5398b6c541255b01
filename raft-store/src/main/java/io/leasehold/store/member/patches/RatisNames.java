package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.PrivateName.field;
import static io.leasehold.store.member.patches.PrivateName.method;
import static io.leasehold.store.member.patches.PrivateName.methodName;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.GrpcLogging;
import io.leasehold.store.logging.QueuedLogger;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;

/**
 * Every class, field and method of Ratis that the workarounds refer to by a string. A member checks
 * them at its start, because many are first used in an election or after a failure. A remote client
 * may lack Ratis' server, and does not load this class. Thread-safe.
 *
 * <p>A name is required if safety depends on it. Code that uses an optional name must stay safe if
 * the name is missing. Most such code leaves Ratis' own behaviour in place, but {@code
 * SnapshotSender} sends no snapshot without the channels.
 */
public final class RatisNames {

  private static final QueuedLogger LOG = QueuedLogger.of(RatisNames.class);

  private static final List<PrivateName> REQUIRED = new ArrayList<>();
  private static final List<PrivateName> OPTIONAL = new ArrayList<>();

  // Each class name must be a compile-time constant, so that shading relocates it with its class.
  private static final String RATIS = "org.apache.ratis.";
  private static final String SERVER = RATIS + "server.impl.RaftServerImpl";
  private static final String STATE = RATIS + "server.impl.ServerState";
  private static final String ROLE = RATIS + "server.impl.RoleInfo";
  private static final String ELECTION = RATIS + "server.impl.LeaderElection";
  private static final String VIEW = RATIS + "server.impl.LeaderElection$ServerInterface";
  private static final String STORAGE = RATIS + "server.storage.RaftStorageImpl";
  private static final String APPENDER = RATIS + "server.leader.LogAppenderBase";
  private static final String GRPC_APPENDER = RATIS + "grpc.server.GrpcLogAppender";
  private static final String PROXIES = RATIS + "util.PeerProxyMap";
  private static final String CLIENT = RATIS + "grpc.server.GrpcServerProtocolClient";
  private static final String NETTY = RATIS + "thirdparty.io.grpc.netty.Utils";

  // AtomicElections
  public static final PrivateName SERVER_ROLE = required(field(SERVER, "role"));
  public static final PrivateName ROLE_ELECTION = required(field(ROLE, "leaderElection"));
  public static final PrivateName ELECTION_THREAD = required(field(ELECTION, "daemon"));
  public static final PrivateName ELECTION_VIEW = required(field(ELECTION, "server"));
  public static final PrivateName ELECTION_METRICS =
      required(field(SERVER, "leaderElectionMetrics"));
  public static final PrivateName ELECTION_TIMER =
      required(field(RATIS + "server.metrics.LeaderElectionMetrics", "electionTime"));
  public static final PrivateName INIT_ELECTION = required(methodName(VIEW, "initElection"));
  public static final PrivateName CHANGE_TO_LEADER = required(methodName(VIEW, "changeToLeader"));
  public static final PrivateName REJECTED = required(methodName(VIEW, "rejected"));
  public static final PrivateName ROUND_TIMEOUT =
      optional(methodName(VIEW, "getRandomElectionTimeout"));
  public static final PrivateName SKIP_PRE_VOTE = optional(field(ELECTION, "skipPreVote"));

  // ConfigurationHistory
  public static final PrivateName SERVER_STATE = required(field(SERVER, "state"));
  public static final PrivateName CONFIGURATION_MANAGER =
      required(field(STATE, "configurationManager"));
  public static final PrivateName CONFIGURATIONS =
      required(field(RATIS + "server.impl.ConfigurationManager", "configurations"));
  public static final PrivateName UPDATE_CONFIGURATION =
      required(method(STATE, "updateConfiguration", List.class));
  public static final PrivateName TRUNCATE_CONFIGURATIONS =
      required(method(STATE, "truncate", long.class));

  // VoteWriter
  public static final PrivateName VOTE_FILE = required(field(STORAGE, "metaFile"));
  public static final PrivateName VOTE_WRITER = required(field(STORAGE + "$MetaFile", "ref"));

  // RoleThreads, without which a member could acknowledge entries in a term that it has not saved
  static final PrivateName ROLE_FOLLOWER = required(field(ROLE, "followerState"));
  static final PrivateName ROLE_LEADER = required(field(ROLE, "leaderState"));
  static final PrivateName FOLLOWER_STOPPED =
      required(field(RATIS + "server.impl.FollowerState", "stopped"));
  static final PrivateName LEADER_THREAD =
      required(field(RATIS + "server.impl.LeaderStateImpl", "processor"));
  static final PrivateName PERSIST_METADATA = required(method(STATE, "persistMetadata"));
  static final PrivateName CHANGE_TO_FOLLOWER =
      required(
          method(
              SERVER,
              "changeToFollowerAndPersistMetadata",
              long.class,
              boolean.class,
              Object.class));

  // RatisInternals
  static final PrivateName SERVER_CLOSED = optional(field(SERVER, "closeFinishedLatch"));
  static final PrivateName STEP_DOWN_WAIT = optional(field(SERVER, "leaderStepDownWaitTime"));
  static final PrivateName PROXIES_LOCK = optional(field(PROXIES, "resetLock"));
  static final PrivateName PROXIES_BY_PEER = optional(field(PROXIES, "peers"));
  static final PrivateName PROXY_PEER = optional(field(PROXIES + "$PeerAndProxy", "peer"));
  static final PrivateName APPENDER_BUFFER = optional(field(APPENDER, "buffer"));
  static final PrivateName APPENDER_METRICS = optional(field(GRPC_APPENDER, "grpcServerMetrics"));
  static final PrivateName APPENDER_STREAMS =
      optional(field(GRPC_APPENDER, "appendLogRequestObserver"));
  static final PrivateName ENTRIES_STREAM =
      optional(field(GRPC_APPENDER + "$StreamObservers", "appendLog"));
  static final PrivateName CATCH_UP =
      optional(method(RATIS + "server.impl.FollowerInfoImpl", "catchUp"));

  // AppendCompletions, AppenderStart and LastLogEntry
  public static final PrivateName SERVER_EXECUTOR = optional(field(SERVER, "serverExecutor"));
  public static final PrivateName APPENDER_DAEMON = optional(field(APPENDER, "daemon"));
  public static final PrivateName APPENDER_THREAD =
      optional(field(RATIS + "server.leader.LogAppenderDaemon", "daemon"));
  public static final PrivateName LOG_LOCK =
      optional(field(RATIS + "server.raftlog.RaftLogBase", "lock"));

  // RaftChannels and EventLoops
  static final PrivateName ENTRIES_CHANNEL = optional(field(CLIENT, "channel"));
  static final PrivateName HEARTBEAT_CHANNEL = optional(field(CLIENT, "hbChannel"));
  static final PrivateName ACCEPTOR_LOOPS = optional(field(NETTY, "DEFAULT_BOSS_EVENT_LOOP_GROUP"));
  static final PrivateName WORKER_LOOPS = optional(field(NETTY, "DEFAULT_WORKER_EVENT_LOOP_GROUP"));

  // ServerStart, ServerClosing and RatisGlobals
  static final PrivateName LIFE_CYCLE =
      optional(field(RATIS + "server.impl.RaftServerProxy", "lifeCycle"));
  static final PrivateName SHUTDOWN_CHANNEL =
      optional(methodName(RATIS + "grpc.GrpcUtil", "shutdownManagedChannel"));
  static final PrivateName TIMERS = optional(field(RATIS + "util.TimeoutTimer", "timers"));
  static final PrivateName MEMOIZED_VALUE = optional(field(RATIS + "util.MemoizedBase", "value"));

  static {
    // These classes only give loggers their names.
    OPTIONAL.add(PrivateName.type(GrpcLogging.TCP_METRICS_CLASS));
    OPTIONAL.add(PrivateName.type(UnreadableMessages.STREAM_CLASS));
  }

  private RatisNames() {}

  private static PrivateName required(PrivateName name) {
    REQUIRED.add(name);
    return name;
  }

  private static PrivateName optional(PrivateName name) {
    OPTIONAL.add(name);
    return name;
  }

  /**
   * Checks all names, and logs one warning if optional ones are missing.
   *
   * @throws StoreStartException if a required name is missing, or the JVM denies changes to final
   *     fields
   */
  public static void check() {
    String remedy =
        "use Ratis %s with the ratis-thirdparty-misc that raft-store depends on, and do not minimize or obfuscate them"
            .formatted(RatisVersion.SUPPORTED);
    List<PrivateName> required = missing(REQUIRED);
    if (!required.isEmpty()) {
      throw new StoreStartException(
          "cannot access Ratis internals that lease safety depends on: " + required + "; " + remedy,
          required.getFirst().failure().orElseThrow());
    }
    requireFinalFieldMutation();
    List<PrivateName> optional = missing(OPTIONAL);
    if (!optional.isEmpty()) {
      LOG.warn(
          "Cannot access Ratis internals, which may reduce availability or performance: {}; {}",
          optional,
          remedy);
    }
  }

  /**
   * Without this check, a denial (JEP 500) could first show on an election thread. The JVM decides
   * per module, so one field stands for all. It checks a setter like a write, without an instance.
   */
  private static void requireFinalFieldMutation() {
    try {
      var _ = MethodHandles.lookup().unreflectSetter(ELECTION_VIEW.asField());
    } catch (ReflectiveOperationException e) {
      Module module = RatisNames.class.getModule();
      throw new StoreStartException(
          "the JVM denies changes to final fields, and lease safety depends on changing %s; start Java with --enable-final-field-mutation=%s"
              .formatted(ELECTION_VIEW, module.isNamed() ? module.getName() : "ALL-UNNAMED"),
          e);
    }
  }

  private static List<PrivateName> missing(List<PrivateName> names) {
    return names.stream().filter(name -> name.failure().isPresent()).toList();
  }
}
