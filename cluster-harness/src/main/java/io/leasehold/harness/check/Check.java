package io.leasehold.harness.check;

/** Checks a history against one rule or a few related rules. Stateless. */
sealed interface Check
    permits Durability,
        EarlyTakeover,
        Exclusion,
        FencedWrites,
        JustifiedRejections,
        HttpProgress,
        NoRevival,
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
        NotAliveAfterRelease,
        SingletonTasks,
        TokenIdentity,
        TokenOrder,
        FailuresHaveNoEffect,
        WellFormed {

  void check(History history, Findings findings);
}
