package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MemberLocatorTest {

  private static final RaftPeerId N2 = RaftPeerId.valueOf("n2@000011110000000000aa");
  private static final Member LISTED = Member.parse("n2=listed:1");
  private static final Member REPORTED = Member.parse("n2=reported:1");
  private static final Member SAVED = Member.parse("n2=saved:1");

  private final VirtualTime time = new VirtualTime();
  private final Map<Member, RaftPeerId> running = new HashMap<>();
  private final List<Member> probed = new ArrayList<>();
  private final List<Member> found = new ArrayList<>();
  private final MemberLocator locator =
      new MemberLocator(List.of(LISTED), this::probe, (_, member) -> found.add(member), time);

  @BeforeEach
  void report() {
    RaftPeer peer = RaftPeer.newBuilder().setId(N2).setAddress(REPORTED.address()).build();
    locator.reported("n3", RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 1)), peer));
  }

  private CompletableFuture<PeerInfo> probe(Member member) {
    probed.add(member);
    return running.containsKey(member)
        ? CompletableFuture.completedFuture(
            PeerInfos.of(running.get(member), false, -1, Optional.empty()))
        : CompletableFuture.failedFuture(new IOException("refused"));
  }

  private void miss(Member saved, int times) {
    for (int i = 0; i < times; i++) {
      locator.missed(new ConfiguredMember(saved, N2, true));
      time.advance(MemberLocator.PAUSE.dividedBy(2));
    }
  }

  @Test
  void triesTheListedAndThenTheReportedAddressWithPauses() {
    running.put(REPORTED, N2);

    miss(SAVED, 4);

    assertThat(probed).containsExactly(LISTED, REPORTED);
    assertThat(found).containsExactly(REPORTED);
  }

  @Test
  void ignoresAnotherDataDirectoryOfTheSameName() {
    running.put(LISTED, RaftPeerId.valueOf("n2@000011110000000000bb"));

    miss(SAVED, 10);

    assertThat(probed).contains(LISTED);
    assertThat(found).isEmpty();
  }

  @Test
  void noOtherAddressIsProbedIfTheSavedAddressIsTheConfiguredOne() {
    running.put(REPORTED, N2);

    miss(LISTED, 10);

    assertThat(probed).isEmpty();
  }
}
