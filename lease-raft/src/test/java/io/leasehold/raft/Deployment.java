package io.leasehold.raft;

import io.leasehold.LeaseProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** Three real members and three remote clients, for suites that run on both kinds of provider. */
final class Deployment implements AutoCloseable {

  enum Kind {
    EMBEDDED,
    REMOTE
  }

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  private final ServingCluster members;
  private final List<RemoteLeases> clients = new ArrayList<>();

  Deployment(Path directory) {
    members = new ServingCluster(directory, config -> config);
    for (String id : IDS) {
      clients.add(
          RemoteLeases.connect(RemoteLeasesConfig.of(ServingCluster.NAME, members.seed(id))));
    }
    for (Kind kind : Kind.values()) {
      providers(kind).forEach(Deployment::awaitServing);
    }
  }

  private static void awaitServing(LeaseProvider provider) {
    Awaitility.await()
        .atMost(ServingCluster.LIMIT)
        .ignoreExceptions()
        .until(() -> provider.inspector().list().toCompletableFuture().join().isEmpty());
  }

  List<LeaseProvider> providers(Kind kind) {
    return kind == Kind.REMOTE
        ? List.copyOf(clients)
        : IDS.stream().<LeaseProvider>map(members::member).toList();
  }

  @Override
  public void close() {
    clients.forEach(RemoteLeases::close);
    members.close();
  }
}
