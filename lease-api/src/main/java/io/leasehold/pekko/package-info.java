/**
 * A lease implementation for <a href="https://pekko.apache.org">Apache Pekko</a>. It backs the
 * leases of cluster singletons, shards, the split brain resolver and your own actors with an {@link
 * io.leasehold.LeaseProvider}. The application supplies {@code pekko-coordination}.
 *
 * <p>Create the actor system with the provider, and close the provider when the system has
 * terminated:
 *
 * <pre>{@code
 * ActorSystem system =
 *     ActorSystem.create("shop", BootstrapSetup.create(config).and(LeaseholdSetup.of(leases)));
 * system.registerOnTermination(leases::close);
 * }</pre>
 *
 * <p>Then refer to {@code leasehold.pekko}, which this library's {@code reference.conf} defines, or
 * to a configuration derived from it:
 *
 * <pre>{@code
 * pekko.cluster.singleton.use-lease = singleton-lease
 * pekko.cluster.sharding.use-lease = leasehold.pekko
 * pekko.cluster.split-brain-resolver {
 *   active-strategy = lease-majority
 *   lease-majority.lease-implementation = leasehold.pekko
 * }
 * singleton-lease = ${leasehold.pekko} { heartbeat-timeout = 20s, heartbeat-interval = 5s }
 * }</pre>
 *
 * <p><b>Timing.</b> {@code heartbeat-timeout} is the TTL (100 ms to 24 h; Pekko's default is 120
 * s), and so the time for which a dead node's lease stays unavailable. {@code heartbeat-interval}
 * is the renewal interval and must be less than half of it. {@code lease-operation-timeout} limits
 * acquires and releases. Leasehold's {@code acquire-wait} sets how much of that time an acquire may
 * spend in the queue, so that a hand-over need not wait for Pekko's next retry.
 *
 * <p><b>Names.</b> Pekko's names are used unchanged. Lease names over 512 bytes of UTF-8, owner
 * names over 256 bytes, and names with control characters are rejected when the lease is requested.
 *
 * <p><b>Restarts.</b> Pekko names owners by host and port. A node that restarts at the same address
 * after a crash waits for its old leases to expire, because the old process may only be paused or
 * partitioned. With {@code reclaim = on}, it regains them immediately. That is safe only if an
 * address never moves to another machine: a paused process keeps its port bound, but a pod can be
 * replaced while its node is partitioned. Stores without reclaim (etcd, Kubernetes) ignore the key.
 *
 * <p><b>Fencing tokens.</b> Pekko's interface has none. Read the token through a handle with the
 * same name and owner: {@code leases.lease(LeaseSettings.of(name, owner, ttl)).fencingToken()}. The
 * owner is {@code Cluster.get(system).selfAddress().hostPort()}. For the singleton manager {@code
 * orders}, the default name is {@code "shop-singleton-pekko://shop/user/orders"}.
 *
 * <p><b>Shutdown.</b> A lease is released only after its actors have stopped. If the provider
 * closes before that, the lease is left to expire. Do not close the provider from a separate
 * shutdown hook, which would race with Pekko's.
 *
 * <p><b>Split brain resolver.</b> Its lease is kept for {@code release-after} from a decision, even
 * if the system terminates. An embedded store cannot arbitrate without its own quorum: no side gets
 * the lease, and every side downs itself.
 *
 * <p>A failed link between two nodes downs both, which can end an embedded quorum, so restart
 * downed nodes automatically. The winner keeps the lease for {@code release-after}, 40 s by
 * default. If it crashes or restarts, a further failure within that time downs every node. On the
 * Kubernetes backend, that time is over 30 s longer, and may never end unless the conditions in
 * docs/integrations.md, "One-shot jobs" hold. Without them, use <a
 * href="https://pekko.apache.org/docs/pekko-management/current/kubernetes-lease.html">Pekko's own
 * Kubernetes lease</a>, and stop all nodes for that change.
 *
 * <p><b>Limits.</b> Each shard in use is one lease, and one node may have to run them all, so check
 * a remote client's {@code client-max-leases}. Pekko's singleton proxy (as of 1.7.1) may not find a
 * singleton that has lost and regained its lease.
 */
@NullMarked
package io.leasehold.pekko;

import org.jspecify.annotations.NullMarked;
