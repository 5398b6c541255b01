package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseStatus;
import io.leasehold.server.http.BusyNode.Connection;
import io.leasehold.store.protocol.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests of one owner that wait for the event loop, for admission or for the store. The wait for
 * admission times out in real time, so these tests also accept its 503.
 */
final class RequestOrderTest {

  private static final String ACQUIRE = "POST /leases/job/acquire";
  private static final String RELEASE = "POST /leases/job/release";
  private static final String SETTINGS = "{'owner':'a','ttl':'1h','renewal':'node'}";
  private static final String WAITING = "{'owner':'a','ttl':'1h','wait':'1h','renewal':'node'}";
  private static final String POLL = "GET /leases/job?owner=a";
  private static final String OWNER = "{'owner':'a'}";
  private static final String GRANTED = "\"acquired\":true";
  private static final String FIRST_TOKEN = "\"fencingToken\":1,";
  private static final String BUSY = "work-max";

  private static final String SHARED = "the-shared-token";
  private static final String BILLING = "the-token-of-billing";
  private static final String ROTATED = "the-new-token-of-billing";
  private static final String SEARCH = "the-token-of-search";

  private String tokenFile = "billing=" + BILLING + "\nsearch=" + SEARCH;
  @AutoClose private IdentityTokens tokens;
  @AutoClose private BusyNode node;
  private Connection first;
  private Connection second;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    tokens = new IdentityTokens(directory.resolve("ids"), _ -> tokenFile, Optional.of(SHARED));
    node = new BusyNode(HttpAccess.of(HttpNodes.ANY_PORT, Optional.of(SHARED), tokens));
    first = node.connect(BILLING);
    second = node.connect(BILLING);
  }

  @Test
  void releaseCancelsAnAcquireThatWaitsForAdmission() throws IOException {
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);
    node.awaitInput();

    assertThat(second.call(RELEASE, OWNER)).endsWith("{\"released\":false}");
    admit.run();

    assertThat(first.response()).containsAnyOf("{\"acquired\":false}", BUSY);
    assertThat(node.find("job")).isEmpty();
    assertThat(first.call(ACQUIRE, SETTINGS)).containsAnyOf(GRANTED, BUSY);
  }

  @ParameterizedTest
  @CsvSource({SEARCH + ", job, a", BILLING + ", job, b", BILLING + ", other, a"})
  void releaseCancelsNoAcquireOfAnotherIdentityOwnerOrLease(
      String token, String lease, String owner) throws IOException {
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);

    node.connect(token).call("POST /leases/" + lease + "/release", "{'owner':'" + owner + "'}");
    admit.run();

    assertThat(first.response()).containsAnyOf(GRANTED, BUSY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/leases/a%2Fb/acquire", "/leases/a/b/%61cquire"})
  void releaseUndoesAnAcquireThatWaitsForItsTurn(String path) throws IOException {
    Runnable unblock = node.blockBehind(BILLING, "GET /unknown", "");
    first.send("POST " + path, SETTINGS);
    second.send("POST /leases/a%2Fb/release", OWNER);
    unblock.run();

    assertThat(second.response()).startsWith("HTTP/1.1 200");
    first.response();
    assertThat(node.find("a/b")).isEmpty();
  }

  @Test
  void acquireFollowsAReleaseThatWaitsForItsTurn() throws IOException {
    assertThat(second.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    long released = token();
    Runnable unblock = node.blockBehind(BILLING, "POST /leases/other/release", OWNER);
    first.send(RELEASE, OWNER);
    second.send(ACQUIRE, SETTINGS);
    unblock.run();

    assertThat(first.response()).endsWith("{\"released\":true}");
    assertThat(second.response()).contains(GRANTED);
    assertThat(token()).isGreaterThan(released);
  }

  @Test
  void releaseWithTheSharedTokenDoesNotEndTheGrantOfAnIdentitysLaterAcquire() throws IOException {
    assertThat(second.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    Connection shared = node.connect(SHARED);
    Runnable unblock = node.blockBehind(SHARED, "POST /leases/other/release", OWNER);
    shared.send(RELEASE, OWNER);
    second.send(ACQUIRE, SETTINGS);
    unblock.run();

    assertThat(second.response()).contains(GRANTED);
    assertThat(shared.response()).startsWith("HTTP/1.1 503").contains("overtaken");
    assertThat(node.find("job")).isPresent();
  }

  @Test
  void releasedAcquireIsNotGivenTheGrantOfALaterOne() throws IOException {
    CompletableFuture<Void> readBack = new CompletableFuture<>();
    node.delay(first, ACQUIRE, SETTINGS, "find", readBack);
    assertThat(second.call(RELEASE, OWNER)).endsWith("{\"released\":true}");
    assertThat(second.call(ACQUIRE, SETTINGS)).contains(GRANTED);

    readBack.complete(null);

    assertThat(first.response()).doesNotContain("\"fencingToken\":" + token());
  }

  @Test
  void acquireWhoseConnectionClosesWhileItWaitsForAdmissionNeverStarts() throws IOException {
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);
    node.awaitInput();

    first.close();
    node.awaitInput();
    admit.run();

    assertThat(acquireAsAnotherOwner()).contains(FIRST_TOKEN);
  }

  @Test
  void acquireWhoseConnectionClosesWhileItWaitsForItsTurnLeavesNoGrant() throws IOException {
    Runnable unblock = node.blockBehind(BILLING, "GET /unknown", "");
    first.send(ACQUIRE, SETTINGS);
    first.close();
    unblock.run();

    eventually(() -> hasEnded("cancelled"));
    assertThat(node.find("job")).isEmpty();
  }

  @Test
  void undeliveredGrantIsReleasedEvenIfAnEarlierReleaseEndsLast() throws IOException {
    assertThat(first.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    CompletableFuture<Void> released = new CompletableFuture<>();
    node.delay(first, RELEASE, OWNER, "release", released);
    CompletableFuture<Void> acquired = new CompletableFuture<>();
    node.delay(second, ACQUIRE, SETTINGS, "acquire", acquired);
    second.close();
    node.awaitInput();
    acquired.complete(null);
    eventually(() -> hasEnded("cancelled"));

    released.complete(null);

    eventually(() -> node.find("job").isEmpty());
  }

  @Test
  void acquireThatWaitedDuringARevocationDoesNotContinueTheRevokedGrant() throws IOException {
    assertThat(first.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    long revoked = token();
    Connection operator = node.connect(SHARED);
    Runnable unblock = node.blockBehind(BILLING, "GET /unknown", "");
    first.send(ACQUIRE, SETTINGS);
    operator.send("DELETE /leases/job?unsafe=true&token=" + revoked, "");
    unblock.run();

    assertThat(operator.response()).contains("\"revoked\":true");
    assertThat(first.response()).contains("\"fencingToken\":" + token());
    assertThat(token()).isGreaterThan(revoked);
  }

  @Test
  void requestWhoseTokenIsWithdrawnWhileItWaitsForAdmissionNeverStarts() throws IOException {
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);
    node.awaitInput();

    withdrawBillingsToken();
    admit.run();

    assertThat(first.response()).containsAnyOf("HTTP/1.1 401", BUSY);
    assertThat(acquireAsAnotherOwner()).contains(FIRST_TOKEN);
  }

  @Test
  void waiterWhoseTokenWasWithdrawnDoesNotKeepTheLease() throws IOException {
    assertThat(acquireAsAnotherOwner()).contains(GRANTED);
    first.send(ACQUIRE, WAITING);
    awaitWaiters(1);

    withdrawBillingsToken();
    node.connect(SEARCH).call(RELEASE, "{'owner':'b'}");

    assertThat(first.response()).startsWith("HTTP/1.1 401").contains("WWW-Authenticate");
    eventually(() -> node.find("job").isEmpty());
  }

  @Test
  void withdrawnTokenDoesNotEndAGrantThatWasDelivered() throws IOException {
    assertThat(first.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    node.delay(first, ACQUIRE, SETTINGS, "acquire", confirmed);

    withdrawBillingsToken();
    confirmed.complete(null);

    assertThat(first.response()).startsWith("HTTP/1.1 401");
    assertThat(acquireAsAnotherOwner()).contains("\"acquired\":false");
  }

  @Test
  void waiterKeepsItsPlaceWhileItsTokenIsRotated() throws IOException {
    assertThat(acquireAsAnotherOwner()).contains(GRANTED);
    first.send(ACQUIRE, WAITING);
    awaitWaiters(1);

    rotateBillingsToken();
    node.connect(SEARCH).call(RELEASE, "{'owner':'b'}");

    assertThat(first.response()).contains(GRANTED);
    assertThat(node.connect(ROTATED).call(RELEASE, OWNER)).endsWith("{\"released\":true}");
  }

  @Test
  void requestWhoseTokenIsRotatedWhileItWaitsForAdmissionStarts() throws IOException {
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);
    node.awaitInput();

    rotateBillingsToken();
    admit.run();

    assertThat(first.response()).containsAnyOf(GRANTED, BUSY);
  }

  @Test
  void tokenThatBecomesValidWhileItsRequestWaitsForItsTurnIsRejected() throws IOException {
    Connection early = node.connect(ROTATED);
    Connection search = node.connect(SEARCH);
    node.beforeCall("failureTolerance", this::rotateBillingsToken);
    Runnable unblock = node.blockBehind("", "GET /unknown", "", SHARED);
    early.send(ACQUIRE, SETTINGS);
    search.send("GET /status?tolerance=true", ""); // arrives later, but has an earlier turn
    unblock.run();

    assertThat(early.response()).startsWith("HTTP/1.1 401").contains("WWW-Authenticate");
    assertThat(node.find("job")).isEmpty();
    assertThat(early.call(ACQUIRE, SETTINGS)).contains(GRANTED).doesNotContain("WWW-Authenticate");
  }

  @ParameterizedTest
  @ValueSource(strings = {"acquire", "find"})
  void pollNeitherShowsNorKeepsAGrantThatNoAcquireHasReceived(String pendingCall)
      throws IOException {
    CompletableFuture<Void> completed = new CompletableFuture<>();
    node.delay(first, ACQUIRE, SETTINGS, pendingCall, completed);
    eventually(() -> node.find("job").isPresent());

    assertThat(second.call(POLL, "")).contains("\"alive\":false");
    first.close();
    node.awaitInput();
    completed.complete(null);

    eventually(() -> node.find("job").isEmpty());
  }

  @Test
  void callerThatLostTheResponseToItsAcquireCanPollAndRepeatIt() throws IOException {
    first.send(ACQUIRE, SETTINGS);
    eventually(() -> hasEnded("granted"));
    first.close();
    node.awaitInput();

    assertThat(second.call(POLL, "")).contains("\"alive\":true", FIRST_TOKEN);
    assertThat(second.call(ACQUIRE, SETTINGS)).contains(GRANTED, FIRST_TOKEN);
  }

  @Test
  void callerThatDisconnectedDuringItsAcquireCanRepeatIt() throws IOException {
    CompletableFuture<Void> readBack = new CompletableFuture<>();
    node.delay(first, ACQUIRE, SETTINGS, "find", readBack);
    first.close();

    assertThat(second.call(ACQUIRE, SETTINGS)).contains(GRANTED, FIRST_TOKEN);
    readBack.complete(null);

    eventually(() -> hasEnded("cancelled"));
    assertThat(second.call(POLL, "")).contains("\"alive\":true", FIRST_TOKEN);
  }

  @Test
  void waiterThatDisconnectsDuringAnEarlierReleaseLeavesTheQueue() throws IOException {
    assertThat(first.call(ACQUIRE, SETTINGS)).contains(GRANTED);
    node.delay(first, RELEASE, OWNER, "release", new CompletableFuture<>());
    assertThat(acquireAsAnotherOwner()).contains(GRANTED);
    second.send(ACQUIRE, WAITING);
    awaitWaiters(1);

    second.close();

    awaitWaiters(0);
  }

  @Test
  void releaseByAnIdentityEndsTheGrantThatTheSharedTokenHasJoined() throws IOException {
    assertThat(first.call(ACQUIRE, SETTINGS)).contains(FIRST_TOKEN);
    Connection shared = node.connect(SHARED);
    assertThat(shared.call(ACQUIRE, SETTINGS)).contains(FIRST_TOKEN);

    assertThat(first.call(RELEASE, OWNER)).endsWith("{\"released\":true}");

    assertThat(shared.call(POLL, "")).contains("\"alive\":false");
  }

  @Test
  void rejectedReleaseStillCancelsAnAcquireThatWaitsForAdmission() throws IOException {
    assertThat(node.connect(SEARCH).call(ACQUIRE, SETTINGS)).contains(GRANTED);
    Runnable admit = fillBudget();
    first.send(ACQUIRE, SETTINGS);
    node.awaitInput();

    assertThat(second.call(RELEASE, OWNER)).startsWith("HTTP/1.1 403");
    admit.run();

    assertThat(first.response()).containsAnyOf("{\"acquired\":false}", BUSY);
  }

  /** Makes acquires wait for admission until the returned task runs. */
  private Runnable fillBudget() throws IOException {
    int calls = Work.DEFAULT_BUDGET / Work.CALL.units();
    return node.occupy(calls, SHARED, "DELETE /leases/other", "find");
  }

  private String acquireAsAnotherOwner() throws IOException {
    return node.connect(SEARCH).call(ACQUIRE, "{'owner':'b','ttl':'1h','renewal':'node'}");
  }

  private void withdrawBillingsToken() {
    tokenFile = "search=" + SEARCH;
    tokens.reload();
  }

  private void rotateBillingsToken() {
    tokenFile = "billing=" + ROTATED + "\nsearch=" + SEARCH;
    tokens.reload();
  }

  private void awaitWaiters(int count) {
    eventually(() -> node.find("job").map(LeaseStatus::waiters).equals(Optional.of(count)));
  }

  private long token() {
    return node.find("job").orElseThrow().fencingToken();
  }

  private boolean hasEnded(String outcome) throws IOException {
    try (Connection scraper = node.connect("")) {
      return scraper
          .call("GET /metrics", "")
          .contains("leasehold_http_acquires_total{outcome=\"" + outcome + "\"} 1.0");
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(condition);
  }
}
