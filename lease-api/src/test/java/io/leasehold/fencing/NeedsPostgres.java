package io.leasehold.fencing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test unless {@link DatabaseServer#postgres} finds its programs. */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
    value = "io.leasehold.fencing.DatabaseServer#hasPostgres",
    disabledReason = "PostgreSQL is not installed")
public @interface NeedsPostgres {}
