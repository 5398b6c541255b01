package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leasehold.raft.internal.config.RoleChoice;
import io.leasehold.raft.internal.config.RoleLog;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RoleTest {

  private static final String MEMBERS = "shop-0=a.example:1,shop-1=[::1]:1";
  private static final String SHARED =
      "cluster=shop dir=data client-port=7201 client-admins=ops members=" + MEMBERS;

  @ParameterizedTest
  @CsvSource({
    "role=auto id=shop-1, MEMBER",
    "role=AUTO id=shop-1 connect=b:2, MEMBER",
    "role=auto id=shop-10, CLIENT",
    "role=member id=shop-10, MEMBER",
    "role=client id=shop-1, CLIENT",
    "id=shop-10, MEMBER",
    "id=shop-1 connect=b:2, CLIENT"
  })
  void roleFollowsTheSettings(String settings, Role role) {
    assertThat(Leasehold.builder(shared(settings)).role()).isEqualTo(role);
  }

  @Test
  void environmentVariablesSelectTheRole() {
    Map<String, String> variables =
        Map.of(
            "LEASEHOLD_ROLE",
            "auto",
            "LEASEHOLD_CLUSTER",
            "shop",
            "LEASEHOLD_ID",
            "shop-2",
            "LEASEHOLD_MEMBERS",
            MEMBERS);

    assertThat(Leasehold.builderFromEnvironment(variables).role()).isEqualTo(Role.CLIENT);
  }

  @Test
  void seedsAreTheMembersHostsUnlessConnectIsSet() {
    assertThat(RemoteLeasesConfig.fromProperties(shared("role=auto id=shop-2")).seeds())
        .containsExactly("a.example:7201", "[::1]:7201");
    assertThat(RemoteLeasesConfig.fromProperties(shared("role=client connect=b:2")).seeds())
        .containsExactly("b:2");
  }

  @Test
  void eachRoleUsesItsOwnKey() {
    String own =
        "role=auto id=shop-0 tls.key=m.key tls.certificates=m.crt tls.password=m tls.trusted=ca";
    Map<String, String> both = shared(own + " tls.client-key=c.p12 tls.client-password-file=c");
    TlsFiles member =
        new TlsFiles(Path.of("m.key"), Path.of("m.crt"), Path.of("ca"))
            .withPassword(TlsPassword.of("m"));

    assertThat(MemberConfig.fromProperties(both).tls()).hasValue(member);
    assertThat(RemoteLeasesConfig.fromProperties(both).tls())
        .hasValue(
            new TlsFiles(Path.of("c.p12"), Path.of("c.p12"), Path.of("ca"))
                .withPassword(TlsPassword.fromFile(Path.of("c"))));
    assertThat(RemoteLeasesConfig.fromProperties(shared(own)).tls()).hasValue(member);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "role=voter | invalid leasehold.role: the role must be member, client or auto",
        "role=auto | missing required settings: leasehold.id",
        "role=auto id=shop-2 members= | missing required settings: leasehold.members",
        "role=auto id=shop-0 client-port= client-admins= | missing required settings: leasehold.client-port",
        "role=auto id=shop-2 client-port= | missing required settings: leasehold.client-port",
        "role=auto id=shop-2 client-port=0 | leasehold.client-port: the seed has an invalid port",
        "role=auto id=shop-2 bootstarp=false | unknown settings: leasehold.bootstarp",
        "role=auto id=$(POD) | invalid leasehold.id",
        "role=client members= | missing required settings: leasehold.connect",
        "role=client tls.client-certificates=c tls.trusted=t | missing required settings: leasehold.tls.client-key",
        "role=member id=shop-2 | must be one of the members",
        "id=shop-2 | must be one of the members",
        "id=shop-0 connect=b:2 | both a member list and seeds are set: leasehold.members",
        "id=shop-0 tls.key=k tls.trusted=t tls.client-key=c | missing required settings: leasehold.role"
      })
  void invalidConfigurationFailsWithItsCause(String settings, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Leasehold.start(shared(settings)))
        .withMessageContaining(message);
  }

  @Test
  void configClassRejectsTheOppositeRole() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MemberConfig.fromProperties(shared("role=client id=shop-0")))
        .withMessageStartingWith("leasehold.role (\"client\" from the properties) contradicts");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RemoteLeasesConfig.fromProperties(shared("role=member")))
        .withMessageStartingWith("leasehold.role (\"member\" from the properties) contradicts");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Shop-0", "shop_0", "shop0", "shop-0.shop.svc", "a", "A.example"})
  void clientWhoseIdResemblesAMemberIsWarned(String id) {
    assertThat(auto(id).warning(Optional.empty()).orElseThrow())
        .contains(id, "resembles member shop-0=a.example:1");
  }

  @Test
  void clientIsWarnedOnlyIfItsDirectoryHoldsAStore(@TempDir Path dir) throws IOException {
    Files.createDirectory(dir.resolve("lost+found"));
    assertThat(auto("shop-10").warning(Optional.of(dir))).isEmpty();
    assertThat(auto("shop-10").reason()).endsWith("is not among the members [shop-0, shop-1]");

    Files.createFile(dir.resolve("node.term"));

    assertThat(auto("shop-10").warning(Optional.of(dir)).orElseThrow())
        .contains("holds a member's data");
    assertThat(auto("shop-1").warning(Optional.of(dir))).isEmpty();
  }

  private static RoleLog auto(String id) {
    return new RoleLog(new RoleChoice(Role.AUTO, id, Member.parseAll(MEMBERS)));
  }

  private static Map<String, String> shared(String more) {
    Map<String, String> properties = new HashMap<>();
    for (String entry : (SHARED + " " + more).split(" ", -1)) {
      String[] pair = entry.split("=", 2);
      properties.put("leasehold." + pair[0], pair[1]);
    }
    return properties;
  }
}
