package io.leasehold.harness.check;

/** Judges a history by one promise or a few that belong together. Without state. */
sealed interface Check
    permits Durability,
        EarlyTakeover,
        Exclusion,
        FencedWrites,
        HonestRefusals,
        HttpProgress,
        Latch,
        LeaseTime,
        Linearizability,
        LossesHaveCauses,
        LossesTold,
        ObservedOrder,
        PartitionBalance,
        PromptTurnover,
        QueueOrder,
        RecipeExclusion,
        RecipeProgress,
        Recovery,
        ReplicaDigests,
        SilenceAfterRelease,
        SingletonTasks,
        TokenIdentity,
        TokenOrder,
        TracelessFailures,
        WellFormed {

  void judge(History history, Findings findings);
}
