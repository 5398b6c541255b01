package io.leasehold.store.members;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.ProposeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** Admission of a node by its entry format, on an upgraded member whose peers are n2 and n3. */
final class EntryFormatsTest {

  private static final PeerInfo OLD = node("n4", 1);

  private final EntryFormats formats =
      new EntryFormats(() -> List.of(RaftPeerId.valueOf("n2"), RaftPeerId.valueOf("n3")), Map.of());

  private static PeerInfo node(String peer, int format) {
    return new PeerInfo(RaftPeerId.valueOf(peer), format, false, -1, Optional.empty());
  }

  private PeerInfo admit(PeerInfo node) {
    return JoinCheck.requireFormat(node, () -> completedFuture(formats.possiblyUsed())).join();
  }

  private void assertOnlyAnUpgradedNodeIsAdmitted() {
    assertThatThrownBy(() -> admit(OLD))
        .cause()
        .isInstanceOf(ProposeException.class)
        .hasMessageContainingAll("n4", "reads log format 1", "written format 2", "upgrade");
    assertThat(admit(node("n4", 2))).isEqualTo(node("n4", 2));
  }

  @Test
  void upgradedClusterRejectsAnOlderNode() {
    formats.record(node("n2", 2));
    formats.record(node("n3", 2));

    assertOnlyAnUpgradedNodeIsAdmitted();
    assertThat(formats.shared()).isEqualTo(2);
  }

  @Test
  void mixedClusterReplacesASilentMemberWithAnOlderNode() {
    formats.record(node("n2", 1));

    assertThat(admit(OLD)).isEqualTo(OLD);
  }

  @Test
  void lastOlderMemberIsReplacedWithAnOlderNode() {
    formats.record(node("n2", 2));
    formats.record(node("n3", 1));
    formats.forgetNonMembers();

    assertThat(admit(OLD)).isEqualTo(OLD);
    assertThat(formats.shared()).isEqualTo(1);
  }

  @Test
  void olderNodeCannotReplaceAMemberOfUnknownVersionInAnUpgradedCluster() {
    formats.record(node("n2", 2));
    formats.record(OLD);

    assertOnlyAnUpgradedNodeIsAdmitted();
    assertThat(formats.shared()).isEqualTo(1);
  }

  @Test
  void formatRelayedByAPeerAppliesUntilTheMemberReportsItsOwn() {
    PeerInfo relaying =
        new PeerInfo(
            RaftPeerId.valueOf("n2"),
            2,
            false,
            -1,
            Optional.empty(),
            Map.of("n3", 2),
            Optional.empty(),
            true,
            false,
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    formats.record(relaying);
    assertThat(formats.shared()).isEqualTo(2);

    formats.record(node("n3", 1));
    formats.record(relaying);
    assertThat(formats.shared()).isEqualTo(1);
    assertThat(formats.upgraded()).isEqualTo(Map.of("n2", 2));
  }

  @Test
  void savedFormatOfOneMemberDoesNotApplyToANewMember() {
    List<RaftPeerId> others = new ArrayList<>(List.of(RaftPeerId.valueOf("n2")));
    EntryFormats restarted = new EntryFormats(() -> others, Map.of("n2", 2));
    assertThat(restarted.shared()).isEqualTo(2);

    others.add(RaftPeerId.valueOf("n3"));
    assertThat(restarted.shared()).isEqualTo(1);
  }
}
