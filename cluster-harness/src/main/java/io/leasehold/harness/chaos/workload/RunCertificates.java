package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.drill.Credential;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The TLS files of a run, which the harness writes and its processes read. */
public record RunCertificates(Path directory) {

  private static final String CA = "ca";

  /** Creates a CA, and a key and certificate for each process. */
  public void issue(List<Member> members, List<String> clients) throws IOException {
    Credential ca = Credential.newCa();
    Files.writeString(file(CA), ca.certificatePem());
    for (Member member : members) {
      String identity = "leasehold:" + WorkloadCommand.CLUSTER + "/" + member.id();
      boolean isName = Character.isLetter(member.host().charAt(0));
      write(
          member.id(),
          isName
              ? ca.issueForHost(identity, member.host())
              : ca.issue(identity, InetAddress.getByName(member.host())));
    }
    for (String client : clients) {
      write(client, ca.issue("leasehold-client:" + WorkloadCommand.CLUSTER + "/" + client));
    }
  }

  private void write(String id, Credential credential) throws IOException {
    Files.writeString(file(id), credential.keyPem() + credential.certificatePem());
  }

  TlsFiles filesOf(String id) {
    return new TlsFiles(file(id), file(id), caFile());
  }

  Path caFile() {
    return file(CA);
  }

  /** Returns the file with a process' key and certificate. */
  private Path file(String id) {
    return directory.resolve(id + ".pem");
  }
}
