package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.ratis.ProposerTag;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WaitingSessionsTest {

  private static final SessionId SESSION = new SessionId(1, 1);
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

  private final WaitingSessions waiting = new WaitingSessions();

  private void apply(String member, Change change) {
    waiting.proposedBy(
        ProposerTag.of(member), new EntryOutcome(List.of(), List.of(change), List.of()));
  }

  private void batchThrough(String member, Reply... replies) {
    apply(
        member,
        new Change.PutLastReply(
            SESSION,
            new BatchReply(BatchReply.Status.APPLIED, 1, List.of(), false, List.of(replies), 0)));
  }

  private List<String> notified(String node) {
    Holder holder = new Holder(SESSION, node, "owner");
    return MEMBERS.stream().filter(member -> waiting.mayUse(holder, member, MEMBERS)).toList();
  }

  @Test
  void embeddedHolderUsesItsOwnMember() {
    assertThat(notified("n3")).containsExactly("n3");
  }

  @Test
  void remoteWaiterUsesTheMemberOfItsLatestBatch() {
    batchThrough("n2", new Reply.Queued());
    assertThat(notified("/client")).containsExactly("n2");

    batchThrough("n3");

    assertThat(notified("/client")).containsExactly("n3");
  }

  @Test
  void waiterWhoseMemberSendsNoTagMayUseAnyMember() {
    batchThrough("release 15", new Reply.Queued());

    assertThat(notified("/client")).isEqualTo(MEMBERS);
  }

  @Test
  void onlyOpenSessionsThatHaveQueuedAreRemembered() {
    batchThrough("n2", new Reply.Granted(1));
    assertThat(notified("/client")).isEqualTo(MEMBERS);

    batchThrough("n2", new Reply.Queued());
    apply("n1", new Change.RemoveSession(SESSION));

    assertThat(notified("/client")).isEqualTo(MEMBERS);
  }
}
