package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Fault;
import java.util.List;

/**
 * L9: most kills of the leader need one election, if all other members are on the {@link
 * MajoritySide}. A lost packet can split any single vote, so the rule is statistical: it is
 * violated if at least three kills, and more than half, needed further elections. One check is one
 * such kill, if there are enough to fail.
 */
final class SplitVotes implements Check {

  private static final int SPLITS_MIN = 3;

  @Override
  public void check(History history, Findings findings) {
    List<FaultSpan> kills = kills(history);
    List<FaultSpan> splits = kills.stream().filter(kill -> elections(kill) > 1).toList();
    findings.checked(Rule.L9, kills.size() < SPLITS_MIN ? 0 : kills.size());
    if (splits.size() >= SPLITS_MIN && splits.size() > kills.size() / 2) {
      findings.violated(
          Rule.L9,
          "",
          splits.getFirst().beganAt(),
          "%s of %s kills of the leader needed more than one election"
              .formatted(splits.size(), kills.size()),
          splits.stream().map(SplitVotes::evidence).toList());
    }
  }

  private static List<FaultSpan> kills(History history) {
    MajoritySide side = new MajoritySide(history);
    return side.memberFaults().stream()
        .filter(span -> span.fault().parameters().containsKey(Fault.ELECTIONS))
        .filter(span -> span.fault().targets().size() == 1)
        .filter(span -> side.includesAllBut(target(span), span.beganAt(), span.endedAt()))
        .toList();
  }

  private static String target(FaultSpan kill) {
    return kill.fault().targets().getFirst();
  }

  private static long elections(FaultSpan kill) {
    String count = kill.fault().parameters().getOrDefault(Fault.ELECTIONS, "");
    return count.matches("[0-9]{1,18}") ? Long.parseLong(count) : 0;
  }

  private static Evidence evidence(FaultSpan kill) {
    String text =
        "%s at %s: %s elections"
            .formatted(target(kill), CallText.seconds(kill.beganAt()), elections(kill));
    return new Evidence("kill", target(kill), text, kill.beganAt(), kill.endedAt());
  }
}
