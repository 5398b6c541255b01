package io.leasehold.store;

import io.leasehold.LeaseInspector;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.ClaimPages;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.LeaseStore.Moment;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import java.util.List;
import java.util.Optional;

/** A test's view of a table, which selects every page from {@link #all}. */
public interface WholeTableReading extends LeaseStore.Reading {

  @Override
  default Moment page(String prefix, String after, int limit) {
    Moment all = all();
    return new Moment(
        all.index(),
        all.leases().stream()
            .filter(each -> each.lease().name().startsWith(prefix))
            .filter(each -> LeaseInspector.NAME_ORDER.compare(each.lease().name(), after) > 0)
            .limit(limit)
            .map(LeaseReading::withoutQueue)
            .toList());
  }

  /** Extends no page, like a member of release 16. */
  @Override
  default LeasePage pageAcross(List<String> prefixes, String after, int limit, int extendedLimit) {
    Moment rest = page("", after, Integer.MAX_VALUE);
    return ClientCodec.toProto(
        rest.index(),
        rest.leases().stream()
            .filter(each -> prefixes.stream().anyMatch(each.lease().name()::startsWith))
            .limit(limit)
            .toList());
  }

  @Override
  default ClaimPage claims(SessionId session, Optional<Claim> after, int limit) {
    List<HeldLease> leases = all().leases().stream().map(LeaseReading::lease).toList();
    return ClaimPages.select(leases, session, after, limit);
  }

  /** Returns the table from which checkpoints are read. */
  MapLeaseTable table();

  @Override
  default CheckpointPage findCheckpoint(String name) {
    return table().findCheckpoint(name);
  }

  @Override
  default CheckpointPage checkpoints(List<String> prefixes, String after, int limit) {
    return table().checkpoints(prefixes, after, limit);
  }
}
