package io.leasehold.server.client;

import static io.leasehold.server.client.NodeTransport.optional;

import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists a node's leases page by page. Immutable. */
record LeasePages(NodeTransport node) {

  private static final int PAGE_SIZE = 1_000;

  CompletableFuture<List<LeaseRow>> withPrefix(String prefix) {
    return page(prefix, "", PAGE_SIZE)
        .thenCompose(first -> collect(prefix, first, new ArrayList<>()));
  }

  CompletableFuture<List<LeaseRow>> page(String prefix, String after, int limit) {
    String path =
        "/leases?limit=" + limit + optional("&after=", after) + optional("&prefix=", prefix);
    return node.call(node.request(path), text -> List.of(Wire.read(text, LeaseRow[].class)));
  }

  private CompletableFuture<List<LeaseRow>> collect(
      String prefix, List<LeaseRow> page, List<LeaseRow> all) {
    all.addAll(page);
    return page.size() < PAGE_SIZE
        ? CompletableFuture.completedFuture(List.copyOf(all))
        : page(prefix, page.getLast().name(), PAGE_SIZE)
            .thenCompose(next -> collect(prefix, next, all));
  }
}
