package io.leasehold.store;

import io.leasehold.tidiness.ReleasedRecords;

final class ReleasedRecordsTest extends ReleasedRecords {}
