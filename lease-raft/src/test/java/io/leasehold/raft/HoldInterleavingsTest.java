package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.HeldLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Callers contend through three members, while batches and replies are delayed, reordered, lost and
 * duplicated, and members stop. Some acquires have a request id, and are repeated at any time. The
 * store must keep each grant for the full time that was confirmed.
 */
final class HoldInterleavingsTest {

  @Test
  void grantsLastAsLongAsConfirmedAndEndedHoldsStayEnded() {
    long first = Long.getLong("seed", 0);
    int renewals = 0;
    int repeatedGrants = 0;
    for (long seed = first; seed < first + Integer.getInteger("seeds", 100); seed++) {
      Run run = new Run(seed);
      run.play();
      assertThat(run.violations).as("seed %s", seed).isEmpty();
      renewals += run.renewals;
      repeatedGrants += run.repeatedGrants;
    }
    assertThat(renewals).isGreaterThan(1_000);
    assertThat(repeatedGrants).isGreaterThan(100);
  }

  private static final class Caller {
    final Hold hold;
    long expiryNanos;

    /** Whether the grant may end early, because of a release or an unsafe revocation. */
    boolean waived;

    boolean ended;

    Caller(Hold hold) {
      this.hold = hold;
    }

    /**
     * Records the earliest permitted expiry. All clocks are exact here, so the grant must last for
     * its validity plus the margin.
     */
    void confirmed(long sentNanos, Hold confirmed) {
      expiryNanos = Math.max(expiryNanos, sentNanos + confirmed.validity().toNanos() / 4 * 5);
    }
  }

  private static final class Run {
    final HoldMembers cluster = new HoldMembers();
    final List<Holds> members = new ArrayList<>();
    final List<Caller> callers = new ArrayList<>();
    final List<CompletableFuture<?>> requests = new ArrayList<>();
    final Set<String> violations = new LinkedHashSet<>();
    final Random random;
    final boolean repeats;
    int renewals;
    int repeatedGrants;

    Run(long seed) {
      repeats = seed % 2 == 1;
      random = new Random(seed);
      for (int i = 0; i < 3; i++) {
        members.add(cluster.start("shop"));
      }
    }

    void play() {
      cluster.store.holdProposals();
      for (int step = 0; step < 1_000; step++) {
        act(random.nextInt(members.size()), random.nextInt(200));
        while (!cluster.store.arrived().isEmpty()) {
          transmit(cluster.store.next());
        }
        cluster.advance(1 + random.nextInt(60));
        for (Caller caller : callers) {
          check(
              caller.waived
                  || caller.expiryNanos <= Math.max(cluster.time.nanos(), expiryInStore(caller)),
              "a grant ends before its confirmed time");
        }
      }
      cluster.store.resumeProposals();
      cluster.advance(30_000);
      check(cluster.sessions() == 0, "a session leaked");
      check(requests.stream().allMatch(CompletableFuture::isDone), "a request never completed");
    }

    void act(int at, int choice) {
      Holds member = members.get(at);
      if (repeats && random.nextInt(8) == 0) {
        repeat(member);
      }
      if (choice < 5) {
        acquire(member);
      } else if (choice == 5) {
        var _ = members.set(at, cluster.start("shop")).stop("restart");
      } else if (choice == 6) {
        cluster.store.holdEvents();
      } else if (choice == 7) {
        cluster.store.deliverEvents();
      } else if (choice == 8) {
        cluster.store.replace();
      } else if (!callers.isEmpty()) {
        Caller caller =
            callers.get(
                random.nextInt(5) == 0 ? random.nextInt(callers.size()) : callers.size() - 1);
        if (choice == 9) {
          boolean unsafe = random.nextBoolean();
          cluster.revoke(caller.hold.fencingToken(), unsafe);
          caller.waived |= unsafe;
          caller.ended = true;
        } else if (choice == 10) {
          requests.get(random.nextInt(requests.size())).cancel(false);
        } else if (choice < 14) {
          release(member, caller);
        } else if (choice < 70) {
          renew(member, caller);
        }
      }
    }

    void acquire(Holds member) {
      long sentNanos = cluster.time.nanos();
      on(
          member.acquire(
              ClientFixture.settings("a"),
              Duration.ofSeconds(4L * random.nextInt(3)),
              Optional.empty()),
          result ->
              result.ifPresent(hold -> {
                Caller caller = new Caller(hold);
                caller.confirmed(sentNanos, hold);
                callers.add(caller);
              }));
    }

    /** Few ids, so that they are also repeated after their holds have ended. */
    void repeat(Holds member) {
      long sentNanos = cluster.time.nanos();
      String id = "id" + random.nextInt(2);
      List<Caller> hadEnded = callers.stream().filter(caller -> caller.ended).toList();
      on(
          member.acquire(
              ClientFixture.settings(id),
              Duration.ofSeconds(random.nextInt(3)),
              Optional.empty(),
              new RepeatableRequest(id, () -> CompletableFuture.completedFuture(true))),
          result ->
              result.ifPresent(hold -> {
                Caller caller = callerOf(hold);
                check(caller.hold.id().equals(hold.id()), "a grant has two ids");
                check(!hadEnded.contains(caller), "a repeat returned an ended hold");
                caller.confirmed(sentNanos, hold);
              }));
    }

    Caller callerOf(Hold hold) {
      for (Caller caller : callers) {
        if (caller.hold.fencingToken() == hold.fencingToken()) {
          repeatedGrants++;
          return caller;
        }
      }
      callers.add(new Caller(hold));
      return callers.getLast();
    }

    void renew(Holds member, Caller caller) {
      long sentNanos = cluster.time.nanos();
      boolean hadEnded = caller.ended;
      on(
          member.renew(PRINTER, caller.hold.id()),
          result -> {
            if (result.isPresent()) {
              check(!hadEnded, "an ended hold came back");
              caller.confirmed(sentNanos, result.get());
              renewals++;
            } else {
              check(
                  grant(caller).map(HeldLease::isRevoked).orElse(true),
                  "a live hold was reported lost");
              caller.ended = true;
            }
          });
    }

    void release(Holds member, Caller caller) {
      caller.waived = true;
      on(
          member.release(PRINTER, caller.hold.id()),
          _ -> {
            check(grant(caller).isEmpty(), "a released hold is still in the store");
            caller.ended = true;
          });
    }

    void transmit(ManualStore.Proposal proposal) {
      switch (random.nextInt(20)) {
        case 0 -> proposal.reject();
        case 1 -> {} // the proposal is lost
        case 2 -> {
          proposal.fail();
          later(proposal::apply);
        }
        default ->
            later(() -> {
              BatchReply reply = proposal.apply();
              later(() -> proposal.respond(reply));
            });
      }
    }

    void later(Runnable task) {
      cluster.time.schedule(
          Duration.ofMillis(random.nextInt(random.nextInt(10) == 0 ? 8_000 : 40)), task);
    }

    <T> void on(CompletableFuture<T> request, Consumer<T> next) {
      requests.add(request);
      var _ = request.thenAccept(next);
    }

    Optional<HeldLease> grant(Caller caller) {
      return cluster.lease().filter(lease -> lease.token() == caller.hold.fencingToken());
    }

    long expiryInStore(Caller caller) {
      return grant(caller)
          .map(lease ->
              lease.expiryNanos(
                  cluster
                      .store
                      .table()
                      .session(lease.holder().session())
                      .orElseThrow()
                      .renewedNanos()))
          .orElse(0L);
    }

    void check(boolean holds, String violation) {
      if (!holds) {
        violations.add(violation);
      }
    }
  }
}
