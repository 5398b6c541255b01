package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.joining;

import io.leasehold.store.Member;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.Peers;
import io.leasehold.store.protocol.Release;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides which Raft group a node with a new data directory enters, as a pure function of its
 * peers' responses.
 *
 * <p>A cluster bootstraps once every member has responded with a new data directory and the same
 * member list and backup. The group id derives from their peer ids, so all nodes reach the same
 * result in any order. Each node saves that id, and enters once all have saved it. If a peer or a
 * caller already has a group, the node enters that one. If that group lacks the node's peer id, the
 * node cannot vote until it is added.
 */
final class ClusterBootstrap {

  /** The condition precedes the action, because a long message can be truncated. */
  private static final String AFTER_DATA_LOSS =
      "choose a remedy (docs/operations.md, Lost or damaged data): unless its replacement has begun, reattach each original directory, or else recover or restore a backup";

  static final Wait UNCONFIRMED =
      Wait.forPeers(
          "not all members have confirmed the new cluster yet: if this persists, see their status for the reason");

  static final Wait OUTDATED_CALLER =
      Wait.rejected(
          "its data directory is empty, and a node whose release is too old has called it: "
              + Release.COLD_UPGRADE);

  private ClusterBootstrap() {}

  /**
   * Whether a node may help to form a new cluster at this moment.
   *
   * @param refusal why it may not
   * @param today the value of {@code bootstrap} that would permit it
   */
  record Permission(Optional<String> refusal, LocalDate today) {

    boolean isGiven() {
      return refusal.isEmpty();
    }

    private String advice(String members) {
      return "if the cluster has never served, start %s with bootstrap=%s (in Java, MemberConfig.withBootstrap)"
          .formatted(members, today);
    }

    /** Returns the wait of a node without permission whose peers have all reported no data. */
    Optional<Wait> withoutData() {
      return refusal.map(why ->
          Wait.rejected(
              "its data directory is empty, no listed member has the cluster's data, and %s: %s; otherwise list all members, and %s"
                  .formatted(why, advice("all members"), AFTER_DATA_LOSS)));
    }
  }

  /**
   * The local node.
   *
   * @param proposed the group that it has agreed to bootstrap
   * @param restarted whether its peer id comes from an earlier start
   * @param caller a node that has called it and whose group has a member of its name
   * @param expectedBy a node that has sent it a Raft request for another data directory of its name
   */
  record Self(
      RaftPeerId peer,
      Permission permission,
      Optional<RaftGroupId> proposed,
      boolean restarted,
      Optional<PeerInfo> caller,
      Optional<String> expectedBy) {}

  sealed interface Step {}

  /** Save the agreement to bootstrap a group, and retry. */
  record Propose(RaftGroupId group) implements Step {}

  /**
   * Retry later, for the given reason.
   *
   * @param isRejected whether this node cannot become a member as it is, whichever peers start
   */
  record Wait(String why, boolean isRejected) implements Step {

    static Wait forPeers(String why) {
      return new Wait(why, false);
    }

    static Wait rejected(String why) {
      return new Wait(why, true);
    }
  }

  /**
   * Enter a group.
   *
   * @param founds whether this node is an initial member
   */
  record Enter(RaftGroup group, boolean founds) implements Step {}

  /**
   * Returns the next step.
   *
   * @param members the configured members, including this node
   * @param answers the peers' responses by name
   */
  static Step next(Self self, List<Member> members, Map<String, PeerInfo> answers) {
    PeerIdentity own = PeerIdentity.of(self.peer());
    List<Member> others = members.stream().filter(each -> !each.id().equals(own.name())).toList();
    for (Member other : others) {
      PeerInfo answer = answers.get(other.id());
      if (answer != null) {
        PeerIdentity identity = PeerIdentity.of(answer.peer());
        if (!identity.name().equals(other.id()) || !identity.isNear(own)) {
          return Wait.rejected(
              "expected %s at %s, but the node there is %s: correct the list of members"
                  .formatted(
                      other.id(),
                      other.address(),
                      identity.isNear(own) ? identity.name() : "in another cluster"));
        }
      }
    }
    Map<RaftGroupId, RaftGroup> groups = new TreeMap<>(Comparator.comparing(RaftGroupId::getUuid));
    Stream.concat(self.caller().stream(), answers.values().stream())
        .sorted(Comparator.comparingLong(PeerInfo::changedAt)) // the newest membership wins
        .forEachOrdered(
            each -> each.group().ifPresent(group -> groups.put(group.getGroupId(), group)));
    if (!groups.isEmpty()) {
      return enter(
          self, groups.values().stream().map(group -> located(group, others, answers)).toList());
    }
    if (self.expectedBy().isPresent()) {
      return Wait.rejected(
          "its data directory is empty, but %s calls it as a member of an existing cluster: if this persists, restart it with the full member list; to create a new cluster instead, stop the old one, wait for its holders, and set a token floor before you restart this node (docs/operations.md, All data is lost)"
              .formatted(self.expectedBy().get()));
    }
    String missing =
        others.stream()
            .filter(other -> !answers.containsKey(other.id()))
            .map(other -> other.id() + " (" + other.address() + ")")
            .collect(joining(", "));
    String refusing = namesOf(answers, answer -> !answer.mayBootstrap());
    Permission permission = self.permission();
    if (permission.isGiven() && refusing.isEmpty()) {
      return found(self, members, missing, answers);
    }
    // Rejected even while its peers are down, or a rollout would go on to empty the next member.
    return new Wait(whyNoBootstrap(self, missing, refusing, answers), !permission.isGiven());
  }

  private static String whyNoBootstrap(
      Self self, String missing, String refusing, Map<String, PeerInfo> answers) {
    Permission permission = self.permission();
    String cause = permission.refusal().orElse(refusing + " may not bootstrap");
    // An unreachable member may have the data, so it is too early for a recovery.
    if (!missing.isEmpty()) {
      return "its data directory is empty, and %s: %s; otherwise start the others on their data directories (docs/operations.md, Lost or damaged data); not yet reachable: %s"
          .formatted(cause, permission.advice("all members"), missing);
    }
    // A permission would not help a member that was left out of a restore.
    if (permission.isGiven() || answers.values().stream().anyMatch(PeerInfo::mayBootstrap)) {
      Optional<Wait> mismatch = mismatch(PeerIdentity.of(self.peer()), answers);
      if (mismatch.isPresent()) {
        return mismatch.get().why();
      }
    }
    return permission
        .withoutData()
        .map(Wait::why)
        .orElse(
            "its data directory is empty, and %s: %s; otherwise %s"
                .formatted(cause, permission.advice("all members"), AFTER_DATA_LOSS));
  }

  /** Prefers the addresses at which peers have just responded to those that they report. */
  private static RaftGroup located(
      RaftGroup group, List<Member> others, Map<String, PeerInfo> answers) {
    Collection<RaftPeer> peers = group.getPeers();
    for (Member other : others) {
      PeerInfo answer = answers.get(other.id());
      if (answer != null) {
        peers = Peers.moved(peers, answer.peer(), other.address());
      }
    }
    return RaftGroup.valueOf(group.getGroupId(), peers);
  }

  private static Step enter(Self self, List<RaftGroup> groups) {
    List<RaftGroup> naming =
        groups.stream().filter(group -> group.getPeer(self.peer()) != null).toList();
    List<RaftGroup> choice = naming.isEmpty() ? groups : naming;
    if (choice.size() > 1) {
      return Wait.rejected(
          "the other members belong to different clusters with the same name: correct the list of members on each node");
    }
    if (!naming.isEmpty()
        && self.restarted()
        && !self.proposed().equals(Optional.of(naming.getFirst().getGroupId()))) {
      return Wait.rejected(
          "its data directory is a copy from before the cluster was bootstrapped: if a majority runs without this member, move the directory aside and start it with an empty directory; if not, keep the directory and recover (docs/operations.md, A lost disk)");
    }
    Optional<String> refusal = self.permission().refusal();
    if (!naming.isEmpty() && self.restarted() && refusal.isPresent()) {
      return Wait.rejected(
          "its data directory is from an interrupted bootstrap, and %s: %s; otherwise, if a majority runs without this member, move the directory aside and start it with an empty directory; if not, keep the directory and recover (docs/operations.md, A lost disk)"
              .formatted(refusal.get(), self.permission().advice("it")));
    }
    return new Enter(choice.getFirst(), !naming.isEmpty());
  }

  private static Step found(
      Self self, List<Member> members, String missing, Map<String, PeerInfo> answers) {
    if (!missing.isEmpty()) {
      return Wait.forPeers(
          "bootstrapping a new cluster needs all members running at once; not yet reachable: "
              + missing);
    }
    String listening = namesOf(answers, PeerInfo::listener);
    if (!listening.isEmpty()) {
      return Wait.forPeers(
          "a new cluster bootstraps without listeners, which are added later: start its members without %s in their lists"
              .formatted(listening));
    }
    Optional<Wait> mismatch = mismatch(PeerIdentity.of(self.peer()), answers);
    if (mismatch.isPresent()) {
      return mismatch.get();
    }
    List<RaftPeer> peers = new ArrayList<>();
    for (Member member : members) {
      PeerInfo answer = answers.get(member.id());
      peers.add(peer(answer == null ? self.peer() : answer.peer(), member.address()));
    }
    RaftGroupId id = groupId(peers);
    if (members.size() > 1 && !self.proposed().equals(Optional.of(id))) {
      return new Propose(id);
    }
    String uuid = id.getUuid().toString();
    // Wait until every member has saved the group id: before that, a restart changes its peer id.
    return answers.values().stream().allMatch(answer -> answer.proposal().equals(uuid))
        ? new Enter(RaftGroup.valueOf(id, peers), true)
        : UNCONFIRMED;
  }

  private static Optional<Wait> mismatch(PeerIdentity own, Map<String, PeerInfo> answers) {
    String different =
        namesOf(
            answers, answer -> !PeerIdentity.of(answer.peer()).beginning().equals(own.beginning()));
    return different.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Wait.forPeers(
                "bootstrapping a new cluster needs the same list of members and the same backup or survivor on every node; these differ from this node: "
                    + different));
  }

  private static String namesOf(Map<String, PeerInfo> answers, Predicate<PeerInfo> which) {
    return answers.entrySet().stream()
        .filter(answer -> which.test(answer.getValue()))
        .map(Map.Entry::getKey)
        .sorted()
        .collect(joining(", "));
  }

  private static RaftPeer peer(RaftPeerId id, String address) {
    return RaftPeer.newBuilder().setId(id).setAddress(address).build();
  }

  private static RaftGroupId groupId(List<RaftPeer> peers) {
    Stream<String> ids = peers.stream().map(peer -> peer.getId().toString()).sorted();
    String name = "leasehold:" + ids.collect(joining(","));
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }
}
