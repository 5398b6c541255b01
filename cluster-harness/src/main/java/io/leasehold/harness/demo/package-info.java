/** The demo and the drills: scripted scenarios and checks on three local node processes. */
@NullMarked
package io.leasehold.harness.demo;

import org.jspecify.annotations.NullMarked;
