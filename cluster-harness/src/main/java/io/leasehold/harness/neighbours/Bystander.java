package io.leasehold.harness.neighbours;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.Patience;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A well-behaved caller, which repeats a step on its own thread and reports its failures. */
interface Bystander extends AutoCloseable {

  Duration TTL = Duration.ofSeconds(10);

  /** The {@code timeoutSeconds} of the probes in docs/deploy/members.yaml. */
  Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

  /** The time in which an admin must have listed and revoked, retries included. */
  Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);

  /** Returns if all is well now, and throws to be repeated soon. */
  void step() throws IOException;

  @Override
  default void close() {}

  /** Holds a lease over HTTP, and renews it as docs/http.md says. */
  final class CallerRenewal implements Bystander {
    private final HttpCaller http;
    private final Supplier<String> names;
    private final Findings findings;
    private String name = "";
    private @Nullable String hold;
    private long deadline;

    CallerRenewal(HttpCaller http, Supplier<String> names, Findings findings) {
      this.http = http;
      this.names = names;
      this.findings = findings;
    }

    @Override
    public void step() throws IOException {
      long sent = System.nanoTime();
      JsonNode response;
      if (hold == null) {
        name = names.get();
        response = acquire(http, name, "caller");
        hold = response.path("holdId").asString();
      } else {
        try {
          response = http.post("/leases/" + name + "/renew", "{'holdId':'" + hold + "'}");
        } catch (IOException e) {
          requireValid(true, e.toString());
          throw e;
        }
        findings.took("renewal", System.nanoTime() - sent);
        requireValid(response.path("alive").asBoolean(), response.toString());
      }
      deadline = sent + Duration.ofMillis(response.path("validMillis").asLong()).toNanos();
    }

    private void requireValid(boolean alive, String lastResponse) throws IOException {
      if (!alive || System.nanoTime() - deadline > 0) {
        hold = null;
        findings.fail("leases lost with renewal by the caller", name + " after " + lastResponse);
        throw new IOException("lost " + name);
      }
    }

    @Override
    public void close() {
      http.close();
    }
  }

  /** Holds a lease that the node renews. */
  final class NodeRenewal implements Bystander {
    private final HttpCaller http;
    private final Supplier<String> names;
    private final Findings findings;
    private @Nullable String held;

    NodeRenewal(HttpCaller http, Supplier<String> names, Findings findings) {
      this.http = http;
      this.names = names;
      this.findings = findings;
    }

    @Override
    public void step() throws IOException {
      String name = held;
      if (name == null) {
        name = names.get();
        acquire(http, name, "node");
        held = name;
      } else if (!http.get("/leases/" + name + "?owner=bystander").path("alive").asBoolean()) {
        held = null;
        findings.fail("leases lost with renewal by the node", name);
        throw new IOException("lost " + name);
      }
    }

    @Override
    public void close() {
      http.close();
    }
  }

  private static JsonNode acquire(HttpCaller http, String name, String renewal) throws IOException {
    JsonNode response =
        http.post(
            "/leases/" + name + "/acquire",
            "{'owner':'bystander','ttl':'%ss','renewal':'%s'}".formatted(TTL.toSeconds(), renewal));
    if (!response.path("acquired").asBoolean()) {
      throw new IOException("cannot acquire " + name + ": " + response);
    }
    return response;
  }

  /** Holds a lease as a remote client. */
  final class RemoteHolder implements Bystander {
    private final RemoteLeases client;
    private final Supplier<String> names;
    private final Findings findings;
    private @Nullable Lease held;

    RemoteHolder(RemoteLeasesConfig config, Supplier<String> names, Findings findings) {
      this.client = RemoteLeases.connect(config);
      this.names = names;
      this.findings = findings;
    }

    @Override
    public void step() throws IOException {
      Lease lease = held;
      if (lease == null) {
        lease = client.lease(LeaseSettings.of(names.get(), "bystander", TTL));
        if (!lease.acquire().toCompletableFuture().join()) {
          throw new IOException("cannot acquire " + lease.settings().name());
        }
        held = lease;
      } else if (!lease.checkAlive()) {
        held = null;
        findings.fail("leases lost by remote clients", lease.settings().name());
        throw new IOException("lost " + lease.settings().name());
      }
    }

    @Override
    public void close() {
      client.close();
    }
  }

  /** Probes as the kubelet does: on a new connection, and without a retry. */
  record Probe(HttpCaller http, String member, String path, Findings findings)
      implements Bystander {

    @Override
    public void step() {
      long start = System.nanoTime();
      String failure = null;
      try (http) {
        http.call("GET", path, "");
      } catch (IOException e) {
        failure = e.toString();
      }
      long nanos = System.nanoTime() - start;
      findings.took("probe", nanos);
      if (failure != null || nanos > PROBE_TIMEOUT.toNanos()) {
        findings.fail(
            "failed probes of " + path,
            "on %s after %s ms: %s"
                .formatted(
                    member,
                    Duration.ofNanos(nanos).toMillis(),
                    failure == null ? "late" : failure));
      }
    }
  }

  /** Lists a page and revokes its first lease, on a new connection as the commands do. */
  record Admin(String port, Attempt attempt, AtomicInteger revoked, Findings findings)
      implements Bystander {

    private static final int PAGE = 100;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    interface Attempt {
      /** Returns whether it has revoked the lease that follows a name. */
      boolean revokeAfter(String name) throws IOException;
    }

    static boolean overHttp(HttpCaller connection, String after) throws IOException {
      try (HttpCaller http = connection) {
        JsonNode first = http.get("/leases?limit=" + PAGE + "&after=" + after).path(0);
        String target =
            "/leases/%s?token=%s"
                .formatted(first.path("name").asString(), first.path("fencingToken").asLong());
        return Wire.read(http.call("DELETE", target, ""), JsonNode.class)
            .path("revoked")
            .asBoolean();
      }
    }

    static boolean overClientPort(RemoteLeasesConfig config, String after) {
      try (RemoteLeases client = RemoteLeases.connect(config.withCloseTimeout(Duration.ZERO))) {
        LeaseInspector inspector = client.inspector();
        LeaseStatus first = inspector.list(after, PAGE).toCompletableFuture().join().getFirst();
        return inspector
            .revoke(first.name(), first.fencingToken(), "drill")
            .toCompletableFuture()
            .join();
      }
    }

    @Override
    public void step() {
      long start = System.nanoTime();
      String failure = "late";
      while (System.nanoTime() - start < ADMIN_TIMEOUT.toNanos()) {
        try {
          if (attempt.revokeAfter(Members.stock(revoked.getAndIncrement()))) {
            break;
          }
          failure = "not revoked";
        } catch (IOException | CompletionException e) {
          failure = e.toString();
        }
        Patience.rest(RETRY_AFTER);
      }
      long nanos = System.nanoTime() - start;
      findings.took("admin on the " + port, nanos);
      if (nanos >= ADMIN_TIMEOUT.toNanos()) {
        findings.fail("admins who could not list and revoke on the " + port, failure);
      }
    }
  }
}
