package io.leasehold.raft;

import io.leasehold.tidiness.ReleasedRecords;

final class ReleasedRecordsTest extends ReleasedRecords {}
