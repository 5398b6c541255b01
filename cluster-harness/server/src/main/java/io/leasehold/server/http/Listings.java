package io.leasehold.server.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.protocol.Work;
import io.vertx.core.buffer.Buffer;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Serves {@code GET /leases}. Confined to the event loop, but encodes on another thread. */
record Listings(LeaseInspector inspector, HttpAdmission admission, Executor encoder) {

  private static final String DEFAULT_PAGE_SIZE = "1000";

  /** An estimate of the heap that a listing needs for a lease with a short name and no value. */
  private static final int HEAP_BYTES_PER_LEASE = 1_024;

  void serve(Exchange exchange) {
    Map<String, String> query = exchange.query("prefix", "after", "limit");
    List<String> prefixes = exchange.caller().requireWithin(LeaseRoutes.checkedPrefix(query));
    if (!query.isEmpty()) {
      int limit = checkedLimit(query.getOrDefault("limit", DEFAULT_PAGE_SIZE));
      respond(
          exchange,
          Work.listing(limit, admission.leases()),
          () -> page(prefixes, query.getOrDefault("after", ""), limit));
    } else if (admission.leases() > Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_LEASE) {
      throw exchange.overLimit(
          "a listing of all leases does not fit in this node's heap; read pages with ?limit=1000&after=NAME, or raise -Xmx");
    } else {
      // All callers share one budget for these, because the heap may not have room for two.
      respond(
          exchange, Work.listing(Integer.MAX_VALUE, admission.leases()).open(), inspector::list);
    }
  }

  private void respond(
      Exchange exchange, Work work, Supplier<CompletionStage<List<LeaseStatus>>> read) {
    HttpCaller caller = exchange.caller();
    admission.run(
        exchange,
        work,
        () ->
            exchange.onSuccess(
                read.get().thenApplyAsync(leases -> encode(leases, caller), encoder),
                exchange::answerJson));
  }

  /** Reads disjoint prefixes in order, until the page is full. */
  private CompletionStage<List<LeaseStatus>> page(List<String> prefixes, String after, int limit) {
    List<LeaseStatus> rows = new ArrayList<>();
    CompletionStage<Void> read = CompletableFuture.completedFuture(null);
    for (String prefix : prefixes) {
      read =
          read.thenCompose(_ ->
              rows.size() == limit
                  ? CompletableFuture.completedFuture(null)
                  : inspector
                      .listPrefix(prefix, after, limit - rows.size())
                      .thenAccept(rows::addAll));
    }
    return read.thenApply(_ -> rows);
  }

  /** Encodes row by row, because one text would need several copies of the whole listing. */
  private static Buffer encode(List<LeaseStatus> leases, HttpCaller caller) {
    Buffer json = Buffer.buffer();
    Wire.writeArray(
        leases.stream().filter(lease -> caller.mayUse(lease.name())).map(LeaseRow::of),
        new OutputStream() {
          @Override
          public void write(int value) {
            json.appendByte((byte) value);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            json.appendBytes(bytes, offset, length);
          }
        });
    return json;
  }

  private static int checkedLimit(String text) {
    int limit = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (limit < 1 || limit > LeaseInspector.PAGE_SIZE_MAX) {
      throw Refusal.invalid(
          "limit", "limit must be 1 to " + LeaseInspector.PAGE_SIZE_MAX + ": " + Quoted.text(text));
    }
    return limit;
  }
}
