package io.leasehold.server.node;

import io.leasehold.LeaseProvider;

/** Code that another jar runs inside a member, found through {@link java.util.ServiceLoader}. */
public interface NodeExtension {

  /** Starts without blocking, possibly before the member serves. Must stop when it closes. */
  void start(String nodeId, LeaseProvider leases);
}
