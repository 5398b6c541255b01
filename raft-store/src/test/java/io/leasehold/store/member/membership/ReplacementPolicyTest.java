package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.member.membership.ReplacementPolicy.Limited;
import io.leasehold.store.member.membership.ReplacementPolicy.Poll;
import io.leasehold.store.member.membership.ReplacementPolicy.Replace;
import io.leasehold.store.member.membership.ReplacementPolicy.Step;
import io.leasehold.store.member.membership.ReplacementPolicy.Waiting;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** n1 is the leader, and n3 has lost its data directory. */
final class ReplacementPolicyTest {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
  private static final int DELAY_SECONDS = 30;

  /**
   * The polls until a replacement starts: the first, one per second of the delay, and one that
   * announces the replacement to the other members.
   */
  private static final int POLLS_TO_REPLACE = DELAY_SECONDS + 2;

  private static final Duration LONG = Duration.ofDays(1);

  private final VirtualTime time = new VirtualTime();
  private final ReplacementLimit limit = new ReplacementLimit(time, _ -> true);
  private final ReplacementPolicy policy =
      new ReplacementPolicy(Duration.ofSeconds(DELAY_SECONDS), limit, time);
  private final Map<String, ConfiguredMember> others = new TreeMap<>();
  private final Map<String, PeerInfo> responses = new HashMap<>();
  private final Set<String> acknowledging = new HashSet<>();

  @BeforeEach
  void wipeOneOfThree() {
    configure("n2", 0, true);
    configure("n3", 0, true);
    wipe("n3", 1);
  }

  private static RaftPeerId peer(String name, int directory) {
    return RaftPeerId.valueOf(name + "@0000111100000000000" + directory);
  }

  private static PeerInfo info(
      RaftPeerId peer, boolean listener, boolean newcomer, RaftGroupId group) {
    return new PeerInfo(
        peer,
        listener,
        -1,
        Optional.of(RaftGroup.valueOf(group)),
        Optional.empty(),
        true,
        newcomer,
        Map.of(),
        "",
        PeerInfos.CAUGHT_UP,
        Map.of(),
        PeerInfos.RUN);
  }

  private void configure(String name, int directory, boolean votes) {
    RaftPeerId peer = peer(name, directory);
    others.put(name, new ConfiguredMember(new Member(name, "host", 1), peer, votes));
    responses.put(name, info(peer, !votes, false, GROUP));
  }

  private void wipe(String name, int directory) {
    responses.put(name, info(peer(name, directory), !others.get(name).votes(), true, GROUP));
  }

  /** Polls once a second. */
  private List<Step> poll(int times) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      time.advance(Duration.ofSeconds(1));
      List<LeaderView.Follower> followers =
          others.keySet().stream()
              .map(id ->
                  new LeaderView.Follower(
                      id, true, acknowledging.contains(id) ? Duration.ZERO : LONG, 0))
              .toList();
      steps.addAll(
          policy.decide(
              new Poll(
                  GROUP,
                  List.copyOf(others.values()),
                  responses,
                  new LeaderView(LONG, followers))));
    }
    return steps;
  }

  private Replace replacement(String name, int directory) {
    return new Replace(others.get(name), peer(name, directory));
  }

  @Test
  void replacesOnceAfterTheDelay() {
    assertThat(poll(POLLS_TO_REPLACE - 1)).containsExactly(new Waiting(others.get("n3")));
    assertThat(poll(1)).containsExactly(replacement("n3", 1));
    assertThat(poll(100)).isEmpty();
  }

  @Test
  void announcesTheReplacementOnePollEarlier() {
    poll(POLLS_TO_REPLACE - 2);
    assertThat(limit.ages()).isEmpty();

    assertThat(poll(1)).isEmpty();
    assertThat(limit.ages()).containsOnlyKeys(peer("n3", 0).toString());
  }

  @Test
  void replacesAListenerByAListener() {
    configure("n3", 0, false);
    wipe("n3", 1);

    assertThat(poll(POLLS_TO_REPLACE)).endsWith(replacement("n3", 1));
  }

  private static Named<Consumer<ReplacementPolicyTest>> when(
      String what, Consumer<ReplacementPolicyTest> change) {
    return Named.of(what, change);
  }

  private static Named<Consumer<ReplacementPolicyTest>> responding(String what, PeerInfo response) {
    return when(what, test -> test.responses.put("n3", response));
  }

  static Stream<Named<Consumer<ReplacementPolicyTest>>> obstacles() {
    RaftPeerId fresh = peer("n3", 1);
    return Stream.of(
        when("removed", test -> test.others.remove("n3")),
        when("the former peer acknowledges entries", test -> test.acknowledging.add("n3")),
        responding("the original directory", info(peer("n3", 0), false, false, GROUP)),
        responding("a former member ", info(fresh, false, false, GROUP)),
        responding("another role", info(fresh, true, true, GROUP)),
        responding("another name", info(peer("n4", 1), false, true, GROUP)),
        responding("another group", info(fresh, false, true, RaftGroupId.valueOf(new UUID(2, 2)))),
        responding("no group", PeerInfos.of(fresh, false, -1, Optional.empty())));
  }

  @ParameterizedTest
  @MethodSource("obstacles")
  void unmetPreconditionPreventsTheReplacement(Consumer<ReplacementPolicyTest> obstacle) {
    obstacle.accept(this);

    assertThat(poll(200)).noneMatch(Replace.class::isInstance).hasSizeLessThan(3);
  }

  static Stream<Named<Consumer<ReplacementPolicyTest>>> interruptions() {
    return Stream.concat(
        obstacles(),
        Stream.of(
            responding("another new directory", info(peer("n3", 2), false, true, GROUP)),
            when("a local pause", test -> test.time.advance(ReplacementPolicy.GAP_MAX)),
            when("a leader change", test -> test.policy.reset("leadership has changed"))));
  }

  @ParameterizedTest
  @MethodSource("interruptions")
  void interruptionRestartsTheReplacementDelay(Consumer<ReplacementPolicyTest> interruption) {
    poll(POLLS_TO_REPLACE - 1);

    interruption.accept(this);
    List<Step> steps = poll(1);
    acknowledging.clear();
    wipeOneOfThree();
    steps.addAll(poll(DELAY_SECONDS));

    assertThat(steps).noneMatch(Replace.class::isInstance);
    assertThat(poll(2)).containsExactly(replacement("n3", 1));
  }

  @Test
  void missedPollsDoNotRestartTheWait() {
    List<Step> steps = new ArrayList<>();
    for (int second = 1; second <= POLLS_TO_REPLACE; second++) {
      wipe("n3", 1);
      if (second % 5 == 0) {
        responses.remove("n3");
      }
      steps.addAll(poll(1));
    }

    assertThat(steps).containsExactly(new Waiting(others.get("n3")), replacement("n3", 1));
  }

  @Test
  void nodeThatHasStoppedRespondingIsNotAdded() {
    poll(1);
    responses.remove("n3");

    assertThat(poll(200)).isEmpty();
  }

  @Test
  void restartedWaitReportsItsReasonOnce() {
    poll(2);

    wipe("n3", 2);
    assertThat(reasons(poll(5))).singleElement().asString().contains("another data directory");
    time.advance(ReplacementPolicy.GAP_MAX);
    assertThat(reasons(poll(5))).containsExactly("the leader was paused");
    acknowledging.add("n3");
    assertThat(reasons(poll(5))).singleElement().asString().contains("still acknowledges");
    assertThat(reasons(policy.reset("a new leader"))).containsExactly("a new leader");
  }

  private static List<String> reasons(List<Step> steps) {
    return steps.stream()
        .filter(ReplacementPolicy.Interrupted.class::isInstance)
        .map(step -> ((ReplacementPolicy.Interrupted) step).reason())
        .toList();
  }

  @Test
  void wipedVotersAndListenersDoNotCountTowardsAQuorum() {
    wipe("n2", 1);
    configure("n4", 0, false);
    assertThat(poll(200)).hasSize(2).allMatch(Waiting.class::isInstance);
    assertThat(limit.ages()).isEmpty();

    configure("n2", 0, true);
    assertThat(poll(2)).endsWith(replacement("n3", 1));
  }

  @Test
  void halfOfTheVotersAreNotAQuorum() {
    configure("n4", 0, true);
    responses.remove("n4");

    assertThat(poll(200)).noneMatch(Replace.class::isInstance);
  }

  @Test
  void replacesTwoOfFiveInTurn() {
    configure("n4", 0, true);
    configure("n5", 0, true);
    wipe("n5", 1);
    Replace first = replacement("n3", 1);
    assertThat(poll(100)).filteredOn(Replace.class::isInstance).containsExactly(first);

    configure("n3", 1, true);
    policy.finished(first);

    assertThat(poll(2)).containsExactly(replacement("n5", 1));
  }

  @Test
  void failedReplacementIsRetriedAfterAPause() {
    poll(POLLS_TO_REPLACE);

    policy.finished(replacement("n3", 1));

    assertThat(poll((int) ReplacementPolicy.RETRY_PAUSE.toSeconds())).isEmpty();
    assertThat(poll(1)).containsExactly(replacement("n3", 1));
  }

  @Test
  void secondReplacementOfAMemberWaitsForAnHour() {
    poll(POLLS_TO_REPLACE);
    policy.finished(replacement("n3", 1));
    configure("n3", 1, true);

    wipe("n3", 2);

    assertThat(poll(3_600))
        .containsExactly(new Limited(others.get("n3"), Duration.ofSeconds(3_599)));
    assertThat(poll(1)).containsExactly(replacement("n3", 2));
  }

  @Test
  void limitOfOneMemberDoesNotDelayAnother() {
    poll(POLLS_TO_REPLACE);
    policy.finished(replacement("n3", 1));
    configure("n3", 1, true);

    wipe("n2", 1);

    assertThat(poll(POLLS_TO_REPLACE)).endsWith(replacement("n2", 1));
  }
}
