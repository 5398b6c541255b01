/**
 * A conformance test kit for lease backends. Extend {@link io.leasehold.contract.LeaseContract} and
 * supply a {@link io.leasehold.contract.ContractCluster}. Rules are numbered as in {@code
 * docs/internals/contract.md}.
 */
@NullMarked
package io.leasehold.contract;

import org.jspecify.annotations.NullMarked;
