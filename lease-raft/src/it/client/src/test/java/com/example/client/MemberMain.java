package com.example.client;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.nio.file.Path;

/** A one-member cluster. The arguments are its Raft port and its client port. */
public final class MemberMain {

  private MemberMain() {}

  public static void main(String[] args) {
    RaftLeases.start(
        MemberConfig.of("shop", "n1", Member.parseAll("n1=127.0.0.1:" + args[0]), Path.of("leases"))
            .withClientPort(Integer.parseInt(args[1])));
    System.out.println("Started");
  }
}
