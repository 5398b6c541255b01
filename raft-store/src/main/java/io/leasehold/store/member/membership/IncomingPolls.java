package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.peers.Callers;
import io.leasehold.store.member.peers.DuplicateCallers;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfoService;
import io.leasehold.store.member.peers.PlannedStops;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.PeerIdentity;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** Responds to other members' polls, and records what the callers report. Thread-safe. */
record IncomingPolls(
    String node,
    NodeIdentity identity,
    ServerView local,
    Roster roster,
    Routes routes,
    SelfReport report,
    PeerPolls polls,
    Callers callers,
    DuplicateCallers duplicates,
    ReplacementLimit replacementLimit,
    PlannedStops stops,
    BiConsumer<String, LeaderWait> onWait) {

  private static final QueuedLogger LOG = QueuedLogger.of(IncomingPolls.class);

  /** Returns a warning while another cluster, or a second process of one member, calls. */
  Optional<String> warning() {
    return callers.warning().or(duplicates::warning);
  }

  ServerServiceDefinition service() {
    return PeerInfoService.service(
        question -> {
          replacementLimit.merge(question.replacements());
          PeerInfo own = report.peerInfo();
          question.caller().ifPresent(caller -> callers.introduced(caller, own.groupId()));
          question.caller().ifPresent(polls::recordAddresses);
          if (question.stopping()) {
            question
                .caller()
                .filter(caller -> isOtherMember(caller, own))
                .ifPresent(this::stopping);
          }
          return own;
        },
        this::called,
        callers::outdatedCalled);
  }

  private boolean isOtherMember(PeerInfo caller, PeerInfo own) {
    return caller.groupId().equals(own.groupId())
        && roster.configuredOthers().stream().anyMatch(other -> other.peer().equals(caller.peer()));
  }

  private void stopping(PeerInfo member) {
    stops.announced(member);
    LOG.info("node {}: {} is shutting down", node, PeerIdentity.nameOf(member.peer()));
  }

  private void called(PeerInfo caller, Member listed, InetAddress source) {
    if (!local.isBound() || !caller.groupId().equals(Optional.of(identity.groupId()))) {
      return;
    }
    roster
        .configured(PeerIdentity.nameOf(caller.peer()))
        .ifPresent(member -> {
          duplicates.called(caller, source);
          if (member.peer().equals(caller.peer()) && member.member().equals(listed)) {
            routes.hint(listed.id(), listed, source);
          }
          if (member.peer().equals(caller.peer())) {
            caller
                .condition()
                .leaderWait()
                .ifPresent(wait -> onWait.accept(member.member().id(), wait));
          }
        });
  }
}
