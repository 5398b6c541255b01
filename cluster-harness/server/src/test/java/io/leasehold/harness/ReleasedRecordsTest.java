package io.leasehold.harness;

import io.leasehold.tidiness.ReleasedRecords;

final class ReleasedRecordsTest extends ReleasedRecords {}
