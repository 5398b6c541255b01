package io.leasehold.store.member.port.clients;

import io.leasehold.LeaseInspector;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.Work;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.store.protocol.proto.ClientProtos.LookupResults;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Serves one client's reads. Its listings run one at a time, and its lookups one group at a time.
 * Both run only while it consumes responses, so clients share the reader thread fairly. Confined to
 * the port's thread.
 */
final class ClientReads {

  /** The size limit of a read's result, which leaves room for the response id. */
  private static final int BYTES_MAX = ClientProtocol.RESPONSE_BYTES_MAX - 16;

  private static final int LOOKUP_ROWS_MAX = 16;

  /** The lookups of a group share two thread switches and a write to the socket. */
  static final int GROUP_LOOKUPS_MAX = 32;

  /** A group ends once its responses have this size. */
  static final int GROUP_BYTES = 64 << 10;

  private final PortContext port;
  private final CommandPolicy policy;
  private final ClientWork work;
  private final ProposalOrder proposals;
  private final FollowedQueues queues;
  private final Outbound out;
  private final Queries listings = new Queries(1, group -> startListing(group.getFirst()));

  /** Exempt from the budget, because probes, lock recipes and some renewals depend on them. */
  private final Queries lookups = new Queries(GROUP_LOOKUPS_MAX, this::onReader);

  private record Query(Read read, LeaseStore.Reading table, Consumer<Response.Builder> respond) {}

  private interface Runner {

    /** Completes on the port's thread, with the responses to one or more leading queries. */
    CompletableFuture<List<Response.Builder>> start(List<Query> group);
  }

  ClientReads(
      PortContext port,
      CommandPolicy policy,
      ClientWork work,
      ProposalOrder proposals,
      FollowedQueues queues,
      Outbound out) {
    this.port = port;
    this.policy = policy;
    this.work = work;
    this.proposals = proposals;
    this.queues = queues;
    this.out = out;
  }

  void read(Read read, Consumer<Response.Builder> respond) {
    if (!read.getAfterProposal()) {
      confirmAndRead(read.getIndex(), read, respond);
      return;
    }
    proposals.afterLatest(proposed ->
        proposed.ifPresentOrElse(
            index -> confirmAndRead(Math.max(index, read.getIndex()), read, respond),
            () ->
                respond.accept(
                    Failures.of(
                        Failure.Code.UNAVAILABLE, "the batch before this read has failed"))));
  }

  private void confirmAndRead(long index, Read read, Consumer<Response.Builder> respond) {
    if (!read.getLookups().getConfirm()) {
      readAt(index, read, respond);
      return;
    }
    var _ =
        port.backend()
            .confirmRead()
            .whenCompleteAsync(
                (latest, failure) -> {
                  if (failure != null) {
                    respond.accept(Failures.of(failure));
                  } else {
                    readAt(
                        Math.max(index, latest), read, it -> respond.accept(confirmed(it, latest)));
                  }
                },
                port.loop());
  }

  private static Response.Builder confirmed(Response.Builder response, long index) {
    if (response.hasLookups()) {
      response.getLookupsBuilder().setConfirmedIndex(index);
    }
    return response;
  }

  /** Responds in a new task of the port's thread, and thus after the events up to the index. */
  private void readAt(long index, Read read, Consumer<Response.Builder> respond) {
    var _ =
        port.backend()
            .readAt(index)
            .whenCompleteAsync(
                (table, failure) -> {
                  if (failure != null) {
                    respond.accept(Failures.of(failure));
                  } else if (read.getQueryCase() == Read.QueryCase.QUERY_NOT_SET) {
                    respond.accept(Response.newBuilder());
                  } else {
                    (isListing(read) ? listings : lookups)
                        .waiting.add(new Query(read, table, respond));
                    resume();
                  }
                },
                port.loop());
  }

  /** Starts the next queries if possible, or discards all of them once the stream has ended. */
  void resume() {
    lookups.resume();
    listings.resume();
  }

  private static boolean isListing(Read read) {
    return read.hasFollow() || rowsOf(read) > LOOKUP_ROWS_MAX;
  }

  /** Returns the most rows that a listing can return, or 0 for another query. */
  private static int rowsOf(Read read) {
    return read.hasAll()
        ? ClientProtocol.ROWS_MAX
        : Math.max(read.getPage().getLimit(), read.getCheckpointPage().getLimit());
  }

  private final class Queries {
    final Deque<Query> waiting = new ArrayDeque<>();
    private final int groupMax;
    private final Runner runner;
    private boolean running;

    Queries(int groupMax, Runner runner) {
      this.groupMax = groupMax;
      this.runner = runner;
    }

    void resume() {
      while (out.isClosed() && !waiting.isEmpty()) {
        waiting
            .remove()
            .respond()
            .accept(Failures.of(Failure.Code.UNAVAILABLE, "the stream has ended"));
      }
      if (running || waiting.isEmpty() || !out.isDrained()) {
        return;
      }
      running = true;
      List<Query> group = new ArrayList<>();
      while (group.size() < groupMax && !waiting.isEmpty()) {
        group.add(waiting.remove());
      }
      var _ = runner.start(group).thenAccept(responses -> finish(group, responses));
    }

    private void finish(List<Query> group, List<Response.Builder> responses) {
      running = false;
      group.subList(responses.size(), group.size()).reversed().forEach(waiting::addFirst);
      for (int i = 0; i < responses.size(); i++) {
        group.get(i).respond().accept(responses.get(i));
      }
      if (!waiting.isEmpty()) {
        port.loop().execute(this::resume);
      }
    }
  }

  private CompletableFuture<List<Response.Builder>> startListing(Query query) {
    Read read = query.read();
    if (read.hasFollow()) {
      return follow(read.getFollow(), query.table()).thenApply(List::of);
    }
    StoreState store = port.backend().state();
    int rows = read.hasCheckpointPage() ? store.memory().checkpoints() : store.leases();
    ClientWork.Task task = () -> onReader(List.of(query)).thenApply(List::getFirst);
    return work.admit(Work.listing(rowsOf(read), rows), task).thenApply(List::of);
  }

  private CompletableFuture<List<Response.Builder>> onReader(List<Query> group) {
    return CompletableFuture.supplyAsync(() -> runLeading(group), port.reader())
        .handleAsync(
            (responses, failure) -> failure == null ? responses : List.of(Failures.of(failure)),
            port.loop());
  }

  private List<Response.Builder> runLeading(List<Query> group) {
    List<Response.Builder> responses = new ArrayList<>();
    int bytes = 0;
    while (responses.size() < group.size() && bytes < GROUP_BYTES) {
      Query query = group.get(responses.size());
      Response.Builder response = run(query.read(), query.table());
      int size = response.build().getSerializedSize();
      responses.add(size > BYTES_MAX ? tooLarge() : response);
      bytes += size;
    }
    return responses;
  }

  /** Only a queue's first waiter needs a listing. */
  private CompletableFuture<Response.Builder> follow(Read.Follow query, LeaseStore.Reading table) {
    QueueLayout layout = QueueLayout.parse(query.getQueue()).orElse(null);
    if (layout == null || !policy.names().contains(layout.watched())) {
      return CompletableFuture.completedFuture(Response.newBuilder().setFollowed(false));
    }
    ClientWork.Task task =
        () ->
            queues
                .open(layout, table)
                .thenApply(queue -> queue.follow(query.getTicket(), policy.sessions(), out))
                .thenApply(Response.newBuilder()::setFollowed)
                .exceptionally(Failures::of);
    return queues.contains(layout)
        ? task.get()
        : work.admit(Work.listing(FollowedQueues.ROWS_MAX, port.backend().state().leases()), task);
  }

  private Response.Builder run(Read read, LeaseStore.Reading table) {
    try {
      return switch (read.getQueryCase()) {
        case FIND -> find(read.getFind(), table);
        case LOOKUPS -> lookUp(read.getLookups(), table);
        case PAGE -> page(read.getPage(), table);
        case CLAIMS -> claims(read.getClaims(), table);
        case FIND_CHECKPOINT -> findCheckpoint(read.getFindCheckpoint(), table);
        case CHECKPOINT_PAGE -> checkpointPage(read.getCheckpointPage(), table);
        case ALL -> list("", "", ClientProtocol.ROWS_MAX + 1, table);
        case FOLLOW, QUERY_NOT_SET -> throw new IllegalArgumentException("the read has no query");
      };
    } catch (RuntimeException e) {
      return Failures.of(e);
    }
  }

  private Response.Builder lookUp(Read.Lookups lookups, LeaseStore.Reading table) {
    List<Read> queries = lookups.getQueriesList();
    if (queries.size() > ClientProtocol.LOOKUPS_MAX
        || !queries.stream().allMatch(ClientProtocol::isLookup)) {
      return Failures.of(
          Failure.Code.INVALID,
          "a read may combine only up to %s lookups of one lease or checkpoint"
              .formatted(ClientProtocol.LOOKUPS_MAX));
    }
    LookupResults.Builder results = LookupResults.newBuilder();
    queries.forEach(query -> results.addResults(run(query, table)));
    return Response.newBuilder().setLookups(results);
  }

  private Response.Builder find(String name, LeaseStore.Reading table) {
    if (policy.names().contains(name)) {
      LeaseStore.Moment found = table.find(name);
      return leases(ClientCodec.toProto(found.index(), found.leases()));
    }
    if (!name.equals(Placeholders.PROBED_LEASE)) {
      return denied("read lease " + Quoted.text(name));
    }
    return policy.names().isEmpty()
        ? denied("use any lease")
        : leases(ClientCodec.toProto(table.find(name).index(), List.of()));
  }

  private Response.Builder page(Read.Page page, LeaseStore.Reading table) {
    return faultInLimit(page.getLimit(), ClientProtocol.ROWS_MAX)
        .orElseGet(() -> list(page.getPrefix(), page.getAfter(), page.getLimit(), table));
  }

  private Response.Builder list(String prefix, String after, int limit, LeaseStore.Reading table) {
    List<String> permitted = policy.names().within(prefix);
    if (permitted.isEmpty()) {
      return denied(
          prefix.isEmpty() ? "use any lease" : "read the leases under " + Quoted.text(prefix));
    }
    // Deny a cursor outside the permitted names. The writer of a read-write lease lists the readers
    // with such a cursor, and would mistake a filtered page for "no readers".
    if (!prefix.isEmpty() && after.startsWith(prefix) && !policy.names().contains(after)) {
      return denied("read the leases after " + Quoted.text(after));
    }
    return leases(table.pageAcross(permitted, after, limit));
  }

  private Response.Builder findCheckpoint(String name, LeaseStore.Reading table) {
    return policy.names().contains(name)
        ? checkpoints(table.findCheckpoint(name))
        : denied("read the checkpoint of lease " + Quoted.text(name));
  }

  private Response.Builder checkpointPage(Read.Page page, LeaseStore.Reading table) {
    List<String> permitted = policy.names().within(page.getPrefix());
    if (permitted.isEmpty()) {
      return denied("read the checkpoints under " + Quoted.text(page.getPrefix()));
    }
    return faultInLimit(page.getLimit(), LeaseInspector.CHECKPOINT_PAGE_SIZE_MAX)
        .orElseGet(
            () -> checkpoints(table.checkpoints(permitted, page.getAfter(), page.getLimit())));
  }

  private static Response.Builder checkpoints(CheckpointPage page) {
    return Response.newBuilder().setCheckpoints(ClientCodec.toProto(page));
  }

  private Response.Builder denied(String action) {
    return Failures.of(Failure.Code.DENIED, policy.denial(action));
  }

  private Response.Builder claims(Read.Claims query, LeaseStore.Reading table) {
    SessionId session = new SessionId(query.getSession().getHigh(), query.getSession().getLow());
    if (!policy.sessions().contains(session)) {
      return Failures.of(Failure.Code.DENIED, "a client may read only its own sessions");
    }
    Optional<Claim> after =
        query.hasAfter()
            ? Optional.of(ClientCodec.claim(session, query.getAfter()))
            : Optional.empty();
    return faultInLimit(query.getLimit(), ClientProtocol.ROWS_MAX)
        .orElseGet(() ->
            Response.newBuilder()
                .setClaims(ClientCodec.toProto(table.claims(session, after, query.getLimit()))));
  }

  private static Optional<Response.Builder> faultInLimit(int limit, int max) {
    return limit >= 1 && limit <= max
        ? Optional.empty()
        : Optional.of(
            Failures.of(
                Failure.Code.INVALID, "the page size must be 1 to %s: %s".formatted(max, limit)));
  }

  private static Response.Builder leases(LeasePage page) {
    return page.getLeasesCount() > ClientProtocol.ROWS_MAX
        ? tooLarge()
        : Response.newBuilder().setLeases(page);
  }

  private static Response.Builder tooLarge() {
    return Failures.of(
        Failure.Code.LIMIT,
        "the result exceeds %s leases or %s MiB; read it in smaller pages"
            .formatted(ClientProtocol.ROWS_MAX, ClientProtocol.RESPONSE_BYTES_MAX >> 20));
  }
}
