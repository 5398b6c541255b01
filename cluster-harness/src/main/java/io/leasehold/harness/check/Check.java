package io.leasehold.harness.check;

/** Checks a history against one rule or a few related rules. Stateless. */
sealed interface Check
    permits Durability,
        EarlyTakeover,
        Exclusion,
        FencedWrites,
        JustifiedRejections,
        HttpProgress,
        Latch,
        LeaseTime,
        Linearizability,
        LossesHaveCauses,
        LossNotifications,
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

  void check(History history, Findings findings);
}
