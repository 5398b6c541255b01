/**
 * Reads settings from properties, variables, flags and Spring. {@link
 * io.leasehold.raft.internal.config.Setting} lists the keys.
 */
@NullMarked
package io.leasehold.raft.internal.config;

import org.jspecify.annotations.NullMarked;
