package io.leasehold.kubernetes;

import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.leasehold.etcd.EtcdProcess;
import io.leasehold.servers.Programs;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/** A real kube-apiserver and its etcd on loopback, with TLS and RBAC. */
public final class ApiServer implements AutoCloseable {

  public static final String IS_INSTALLED = "io.leasehold.kubernetes.ApiServer#isInstalled";
  public static final String IS_MISSING = "kube-apiserver or etcd is not on the path";
  static final String NAMESPACE = "default";

  static {
    // Tests must never pick up the developer's kubeconfig or a pod's service account.
    System.setProperty(Config.KUBERNETES_DISABLE_AUTO_CONFIG_SYSTEM_PROPERTY, "true");
  }

  public enum User {
    ADMIN,
    /** Has exactly the documented permissions. */
    APPLICATION,
    READER,
    WITHOUT_ROLE,
    UNKNOWN
  }

  private final String secret = UUID.randomUUID().toString();
  private final int port = FreePorts.next();
  private final Path directory;
  private final EtcdProcess etcd;
  private final ServerProcess process;

  static boolean isInstalled() {
    return Programs.areInstalled("kube-apiserver", "etcd");
  }

  public static ApiServer start(Path directory) throws IOException, GeneralSecurityException {
    ApiServer server = new ApiServer(directory);
    try {
      server.prepare();
      return server;
    } catch (RuntimeException failure) {
      server.close();
      throw failure;
    }
  }

  private ApiServer(Path directory) throws IOException, GeneralSecurityException {
    this.directory = directory;
    Path key = Files.writeString(directory.resolve("service-account.key"), newPrivateKey());
    Path tokens =
        Files.write(
            directory.resolve("tokens.csv"),
            List.of(
                tokenLine(User.ADMIN) + ",system:masters",
                tokenLine(User.APPLICATION),
                tokenLine(User.READER),
                tokenLine(User.WITHOUT_ROLE)));
    etcd = EtcdProcess.start(directory);
    process =
        ServerProcess.start(
            directory,
            Programs.path("kube-apiserver"),
            "--etcd-servers=" + etcd.url(),
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--secure-port=" + port,
            "--endpoint-reconciler-type=none",
            // The server generates its TLS pair here.
            "--cert-dir=" + directory,
            "--token-auth-file=" + tokens,
            "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1:" + port,
            "--service-account-key-file=" + key,
            "--service-account-signing-key-file=" + key);
  }

  private String tokenLine(User user) {
    return user + secret + "," + user + "," + user;
  }

  private static String newPrivateKey() throws GeneralSecurityException {
    KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
    rsa.initialize(2048);
    byte[] key = rsa.generateKeyPair().getPrivate().getEncoded();
    return "-----BEGIN PRIVATE KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(key)
        + "\n-----END PRIVATE KEY-----\n";
  }

  private void prepare() {
    process.awaitReady(this::listens);
    try (KubernetesClient admin = client(User.ADMIN)) {
      process.awaitReady(() -> "ok".equals(admin.raw("/readyz")));
      process.awaitReady(() -> admin.namespaces().withName(NAMESPACE).get() != null);
      allow(admin, User.APPLICATION, "get", "create", "update");
      allow(admin, User.READER, "get");
    }
  }

  private boolean listens() throws IOException {
    try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return probe.isConnected();
    }
  }

  private void allow(KubernetesClient admin, User user, String... verbs) {
    admin
        .resource(
            new RoleBuilder()
                .withNewMetadata()
                .withName(user.name())
                .endMetadata()
                .addNewRule()
                .withApiGroups("coordination.k8s.io")
                .withResources("leases")
                .withVerbs(verbs)
                .endRule()
                .build())
        .create();
    admin
        .resource(
            new RoleBindingBuilder()
                .withNewMetadata()
                .withName(user.name())
                .endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "Role", user.name())
                .addNewSubject()
                .withKind("User")
                .withName(user.name())
                .endSubject()
                .build())
        .create();
    try (KubernetesClient client = client(user)) {
      process.awaitReady(() -> client.leases().withName("absent").get() == null);
    }
  }

  int port() {
    return port;
  }

  public KubernetesClient client(User user) {
    return client(user, port);
  }

  /** Returns a client with default timeouts and retries that connects through a loopback port. */
  KubernetesClient client(User user, int viaPort) {
    Config config =
        new ConfigBuilder(Config.empty())
            .withAutoConfigure(false)
            .withMasterUrl("https://127.0.0.1:" + viaPort)
            .withCaCertFile(directory.resolve("apiserver.crt").toString())
            .withOauthToken(user + secret)
            .withNamespace(NAMESPACE)
            .build();
    return new KubernetesClientBuilder().withConfig(config).build();
  }

  @Override
  public void close() {
    process.close();
    etcd.close();
  }
}
