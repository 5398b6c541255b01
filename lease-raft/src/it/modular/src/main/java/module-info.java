module com.example.modular {
  requires io.leasehold;
  requires io.leasehold.raft;
  requires io.leasehold.store;
  requires static org.jspecify;
}
