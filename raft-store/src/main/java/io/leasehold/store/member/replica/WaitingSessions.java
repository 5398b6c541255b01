package io.leasehold.store.member.replica;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.ratis.ProposerTag;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the member of each session that has queued at this leader, so that a hand-over to a
 * remote client needs one commit notice at most. If the client has moved since its last batch, it
 * learns of the grant with the deferred notice. Confined to the apply thread.
 */
final class WaitingSessions {

  private final Map<SessionId, ProposerTag> memberBySession = new HashMap<>();

  void proposedBy(ProposerTag member, EntryOutcome outcome) {
    for (Change change : outcome.changes()) {
      if (change instanceof Change.PutLastReply(SessionId id, var reply)
          && (memberBySession.containsKey(id) || reply.replies().contains(new Reply.Queued()))) {
        memberBySession.put(id, member);
      }
    }
    for (Change change : outcome.changes()) {
      if (change instanceof Change.RemoveSession(SessionId id)) {
        memberBySession.remove(id);
      }
    }
  }

  /** Forgets all sessions, some of which may have ended under another leader. */
  void clear() {
    memberBySession.clear();
  }

  /** Whether a session may receive its events from this one of the members. */
  boolean mayUse(Holder holder, String member, Collection<String> members) {
    if (members.contains(holder.node())) {
      return holder.node().equals(member);
    }
    ProposerTag tag = memberBySession.get(holder.session());
    return ProposerTag.of(member).equals(tag)
        || members.stream().map(ProposerTag::of).noneMatch(known -> known.equals(tag));
  }
}
