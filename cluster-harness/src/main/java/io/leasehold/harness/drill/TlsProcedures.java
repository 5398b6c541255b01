package io.leasehold.harness.drill;

import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The procedures of docs/security.md. A handshake with each member confirms each phase. */
final class TlsProcedures {

  private static final Duration HANDSHAKE_PAUSE = Duration.ofMillis(250);

  private final Cluster cluster;
  private final Certificates certificates;
  private final MemberProcedures members;
  private final DataProcedures data;
  private final Retry retry;

  TlsProcedures(Cluster cluster, MemberProcedures members, DataProcedures data, Retry retry) {
    this.cluster = cluster;
    this.certificates = cluster.certificates();
    this.members = members;
    this.data = data;
    this.retry = retry;
  }

  void renew(Step step, Injection fault) {
    fault.trigger();
    reissue(cluster.nodes(step.target()));
  }

  void rotateCa(Injection fault) {
    Credential oldClient = certificates.installed(Certificates.CLIENT);
    certificates.addCa();
    awaitHandshakes("trusts the new CA", certificates.issueClient(cluster.name()), true);
    fault.trigger();
    reissue(cluster.nodes());
    certificates.trustOnlyCurrentCa();
    awaitHandshakes("rejects the old CA", oldClient, false);
  }

  void mapIdentity(Step step, Injection fault) {
    certificates.mapIdentities();
    members.restartInTurn(step, fault);
    reissue(cluster.nodes());
  }

  /**
   * Turns TLS on or off. This changes the remote client's identity, so it releases its lease first
   * instead of reclaiming it afterwards.
   */
  void switchTls(Step step, Injection fault) {
    Cluster.Client client = cluster.client();
    retry.until(
        "the remote client releases its lease",
        () -> {
          client.holder().releaseKept();
          Optional<LeaseStatus> anchor =
              Retry.await(client.leases().inspector().find(Holder.ANCHOR));
          Retry.expect(anchor.isEmpty(), anchor);
        });
    cluster.stopClient();
    members.restartTogether(step, fault);
    data.startClient();
  }

  private void reissue(List<Node> nodes) {
    nodes.forEach(node -> certificates.installMember(cluster.name(), node.id()));
    Credential client = certificates.issueClient(cluster.name());
    certificates.install(Certificates.CLIENT, client);
    awaitHandshakes("presents its newest certificate", client, true);
  }

  private void awaitHandshakes(String expectation, Credential client, boolean succeed) {
    for (Node node : cluster.nodes()) {
      retry.until(
          node.id() + " " + expectation,
          () -> {
            if (certificates.connects(client, node.id(), cluster.clientPort(node.id()))
                != succeed) {
              Patience.rest(HANDSHAKE_PAUSE);
              throw new IllegalStateException(
                  "the handshake " + (succeed ? "failed" : "succeeded"));
            }
          });
    }
  }
}
