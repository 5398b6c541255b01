package io.leasehold.store.member.port.admission;

import io.leasehold.store.config.Quotas;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Limits;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** One member's view of the usage at one time. Immutable. */
public final class UsageReport {

  /** The fraction of a limit at which a warning starts. The shipped alerts use the same. */
  private static final double WARNING_FRACTION = 0.8;

  private static final int QUOTA_WARNINGS_MAX = 3;

  private final Tally all;
  private final Tally local;
  private final Map<Resource, Capacity> shared;
  private final int checkpoints;
  private final Quotas quotas;
  private final boolean overloaded;
  private final List<String> identities;

  UsageReport(
      Tally all,
      Tally local,
      Map<Resource, Capacity> shared,
      int checkpoints,
      Quotas quotas,
      boolean overloaded) {
    this.overloaded = overloaded;
    this.all = all;
    this.local = local;
    this.shared = shared;
    this.checkpoints = checkpoints;
    this.quotas = quotas;
    this.identities =
        all.identities().stream()
            .sorted()
            .map(identity -> Map.entry(identity, -fractionOfNearestLimit(identity)))
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
  }

  /** See {@link Overload#isActive}. */
  public boolean isOverloaded() {
    return overloaded;
  }

  private double fractionOfNearestLimit(String identity) {
    double most = 0;
    for (Resource resource : Resource.values()) {
      int limit =
          Math.min(
              quota(identity, resource).orElse(Integer.MAX_VALUE),
              capacity(resource).map(Capacity::limit).orElse(Integer.MAX_VALUE));
      most = Math.max(most, (double) used(identity, resource) / limit);
    }
    return most;
  }

  /** Returns the identities that use anything, starting with the one nearest to a limit. */
  public List<String> identities() {
    return identities;
  }

  public int used(String identity, Resource resource) {
    return all.get(identity, resource);
  }

  /** Returns the part of {@link #used} that other members do not count. */
  public int usedLocally(String identity, Resource resource) {
    return local.get(identity, resource);
  }

  public OptionalInt quota(String identity, Resource resource) {
    return quotas.of(identity, resource);
  }

  /** Returns the limit that all identities share, if there is one. */
  public Optional<Capacity> capacity(Resource resource) {
    return Optional.ofNullable(shared.get(resource));
  }

  /** Describes the limits that are nearly reached, and the largest user of each resource. */
  public List<String> warnings() {
    Stream<String> ofResources =
        Stream.of(Resource.values())
            .flatMap(resource ->
                Stream.concat(sharedWarning(resource).stream(), quotaWarnings(resource)));
    return Stream.concat(ofResources, checkpointWarning().stream()).toList();
  }

  /** Checkpoints outlive their sessions, so they count towards no identity. */
  private Optional<String> checkpointWarning() {
    return checkpoints < WARNING_FRACTION * Accounts.STORE_CHECKPOINTS_MAX
        ? Optional.empty()
        : Optional.of(
            "the store has %s checkpoints, and refuses new ones from clients at %s and from members at %s; delete unused ones (docs/checkpoints.md, Delete checkpoints)"
                .formatted(
                    checkpoints, Accounts.STORE_CHECKPOINTS_MAX, Limits.DEFAULT.checkpoints()));
  }

  private Optional<String> sharedWarning(Resource resource) {
    Capacity capacity = shared.get(resource);
    if (capacity == null || capacity.used() < WARNING_FRACTION * capacity.limit()) {
      return Optional.empty();
    }
    return identities.stream()
        .max(Comparator.comparingInt(identity -> used(identity, resource)))
        .map(identity ->
            "%s of the %s %s for clients are in use, and identity %s has %s; %s"
                .formatted(
                    capacity.used(),
                    capacity.limit(),
                    resource.label(),
                    identity,
                    used(identity, resource),
                    resource.remedy()));
  }

  private Stream<String> quotaWarnings(Resource resource) {
    return identities.stream()
        .filter(identity ->
            used(identity, resource)
                >= WARNING_FRACTION * quota(identity, resource).orElse(Integer.MAX_VALUE))
        .limit(QUOTA_WARNINGS_MAX)
        .map(identity ->
            "identity %s uses %s of its quota of %s %s; check it for a leak, or raise client-quotas"
                .formatted(
                    identity,
                    used(identity, resource),
                    quota(identity, resource).orElseThrow(),
                    resource.label()));
  }
}
