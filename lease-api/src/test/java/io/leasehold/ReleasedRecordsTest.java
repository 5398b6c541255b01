package io.leasehold;

import io.leasehold.tidiness.ReleasedRecords;

final class ReleasedRecordsTest extends ReleasedRecords {}
