/**
 * The neighbours drill: a faulty application repeats every request, while bystanders must keep
 * their leases. {@code Calls}, {@code LoadPattern} and {@code Round} are pure. {@code
 * NeighbourMain} is the faulty application's process, and {@code NeighboursRun} checks the cluster
 * meanwhile.
 */
@NullMarked
package io.leasehold.harness.neighbours;

import org.jspecify.annotations.NullMarked;
