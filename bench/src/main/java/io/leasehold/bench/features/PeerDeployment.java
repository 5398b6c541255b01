package io.leasehold.bench.features;

import io.leasehold.bench.compare.Candidate;
import io.leasehold.bench.compare.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Another store, whose servers are the children of its driver. */
final class PeerDeployment implements Deployment {

  private final Candidate candidate;
  private final Peer peer;
  private final Path folder;
  private final List<DriverProcess> drivers = new ArrayList<>();
  private String address = "";

  PeerDeployment(Candidate candidate, Peer peer, Path folder) {
    this.candidate = candidate;
    this.peer = peer;
    this.folder = folder;
  }

  @Override
  public void start() throws IOException {
    Site site = new Site(peer.name(), 0, folder, List.of(), List.of());
    drivers.add(new DriverProcess(candidate, site, 0));
    address = Site.HOST + ":" + drivers.getFirst().ask("port");
  }

  @Override
  public boolean offers(Feature feature, Via via) {
    return peer.offers(feature, via);
  }

  @Override
  public Trial prepare(Feature feature, Via via, int size, String name, Scope scope) {
    DriverProcess driver = drivers.getFirst();
    driver.ask("stock", feature.needsStock() ? size : 0);
    return via == Via.COMMAND && feature != Feature.START
        ? new CommandRuns(folder, scope)
            .prepare(
                feature, size, _ -> List.of(peer.command(feature, address, name).split(" ", -1)))
        : driver.prepare(feature, via, size, name, scope);
  }

  @Override
  public List<ProcessHandle> processes() {
    return drivers.stream().flatMap(DriverProcess::processes).toList();
  }

  @Override
  public void close() {
    drivers.forEach(DriverProcess::close);
  }
}
