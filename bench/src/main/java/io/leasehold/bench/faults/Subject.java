package io.leasehold.bench.faults;

import io.leasehold.bench.process.ClassPaths;

/**
 * The system under test: the program that each node of a cluster runs.
 *
 * @param main {@link MemberNode} or {@link EtcdNode}
 */
record Subject(String name, String classPath, Class<?> main) {

  static final Subject CURRENT = new Subject("current", ClassPaths.OWN, MemberNode.class);
  static final Subject ETCD = new Subject("etcd", ClassPaths.OWN, EtcdNode.class);
}
