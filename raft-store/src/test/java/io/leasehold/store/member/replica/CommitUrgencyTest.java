package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommitUrgencyTest {

  private static final SessionId SESSION = new SessionId(1, 1);
  private static final List<Event> GRANT =
      List.of(new Event.Granted("a", new Holder(SESSION, "follower", "owner"), 1, 1, 1));

  @Test
  void renewalNeedsNoHeartbeat() {
    assertThat(urgency(from("follower"), List.of())).isEqualTo(CommitUrgency.NONE);
  }

  @Test
  void grantCanWaitForTheNextAppend() {
    assertThat(urgency(from("follower"), GRANT, new Reply.Granted(1)))
        .isEqualTo(CommitUrgency.SOON);
  }

  @Test
  void handOverIsUrgent() {
    assertThat(urgency(new Change.PutNews(SESSION, GRANT), GRANT)).isEqualTo(CommitUrgency.NOW);
  }

  @Test
  void handOverConcernsOnlyTheWaitersMember() {
    EntryOutcome handOver =
        new EntryOutcome(List.of(), List.of(new Change.PutNews(SESSION, GRANT)), GRANT);

    assertThat(CommitUrgency.concerns(handOver, it -> it.session().equals(SESSION))).isTrue();
    assertThat(CommitUrgency.concerns(handOver, _ -> false)).isFalse();
  }

  @Test
  void readIsUrgentUnlessItIsTheLeadersOwn() {
    Reply barrier = new Reply.NotHeld();

    assertThat(urgency(from("follower"), List.of(), barrier)).isEqualTo(CommitUrgency.NOW);
    assertThat(urgency(from("leader"), List.of(), barrier)).isEqualTo(CommitUrgency.SOON);
  }

  private static Change from(String node) {
    return new Change.PutSession(new Session(SESSION, node, 1, 1, 0, 1, 0, false));
  }

  private static CommitUrgency urgency(Change change, List<Event> events, Reply... replies) {
    BatchReply reply =
        new BatchReply(BatchReply.Status.APPLIED, 1, List.of(), false, List.of(replies), 0);
    return CommitUrgency.of(new EntryOutcome(List.of(reply), List.of(change), events), "leader");
  }
}
