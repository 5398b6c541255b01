package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigWarningsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n1=A:7101,n2=a:7101 | data | n1=A:7101 and n2=a:7101 have one address",
        "n1=a.example:1,n2=a.example.:1 | data | one address",
        "n1=localhost:1,n2=127.0.0.1:1 | data | one address",
        "n1=10.0.0.1:1,n2=10.00.0.001:1 | data | one address",
        "n1=[::1]:1,n2=[0:0:0:0:0:0:0:1]:1 | data | one address",
        "n1=[::FFFF:10.0.0.1]:1,n2=10.0.0.1:1 | data | one address",
        "n1=a:1,N1=b:1 | data | n1 and N1 differ only in case",
        "n1=$(POD).shop:1 | data | The host of member n1 contains the unexpanded variable $(POD)",
        "n1=a:1 | ~/leases | The data directory contains ~",
        "n1=a:1 | ~ | write an absolute path, and move the existing data there",
        "n1=a:1 | /srv/~shop/leases/store | contains ~",
        "n1=a:1 | $HOME/leases | unexpanded variable $HOME,",
        "n1=a:1 | /data/${POD}/leases | unexpanded variable ${POD},",
        "n1=a:1 | %APPDATA%/leases | unexpanded variable %APPDATA%,",
        "n1=a:1 | leases # persistent disk | The data directory contains the comment # persistent disk,",
        "n1=a:1 | leases # | on its own line to get the intended value, and move the existing data there",
        "n1=a:1 | leases # leasehold.dir=/old | contains the comment # leasehold.dir,",
        "n1=a:1 | leases # disk | unless that directory has data too",
        "n1=a:1 | leases ! disk | contains the comment ! disk,",
        "n1=a:1 | leases ; disk | contains the comment ; disk,",
        "n1=a:1 | leases leasehold.bootstrap=false | contains the setting leasehold.bootstrap,",
        "n1=a:1 | leases LEASEHOLD_TLS_PASSWORD=x | contains the setting LEASEHOLD_TLS_PASSWORD,"
      })
  void warningNamesTheCause(String members, String dir, String cause) {
    assertThat(ConfigWarnings.of(config(members, dir))).singleElement().asString().contains(cause);
  }

  @ParameterizedTest
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "only POSIX allows these paths")
  @CsvSource(
      delimiter = '|',
      value = {
        "/srv/leases\t#on /dev/sdb | contains the comment #on /dev/sdb,",
        "leases // disk | contains the comment",
        "C:dataleases | double each backslash"
      })
  void warningNamesTheCauseInAPosixPath(String dir, String cause) {
    warningNamesTheCause("n1=a:1", dir, cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n1=A:1,n2=a:2 | leases~",
        "n1=10.0.0.1:1,n2=10.0.0.10:1,n3=100.0.0.1:1 | /Users/RUNNER~1/leases",
        "n1=[::1]:1,n2=[::2]:1,n3=[1:2]:1 | /data/5$/100%",
        "n1=shop-01:1,n2=shop-1:1 | /var/lib/leases",
        "n1=a:1 | /srv/c#/leases#1/#old",
        "n1=a:1 | /Volumes/Disk #2/My Leases",
        "n1=a:1 | /srv/a;b/new!/leases",
        "n1=a:1 | /srv/my leasehold.data/leasehold.id=n1",
        "n1=a:1 | C:/data/leases",
        "n1=a:1 | C:\\data\\leases"
      })
  void ordinarySettingsCauseNoWarning(String members, String dir) {
    assertThat(ConfigWarnings.of(config(members, dir))).isEmpty();
  }

  @Test
  void unexpandedVariablesInTlsPathsAndTheClientAddressCauseWarnings() {
    TlsFiles tls =
        new TlsFiles(Path.of("~/key"), Path.of("$A"), Path.of("$B"))
            .withPassword(TlsPassword.fromFile(Path.of("$C")))
            .withTrustedPassword(TlsPassword.fromFile(Path.of("$D")));
    ClientPortConfig port = ClientPortConfig.of(2).withAdvertisedAddress("$E:2");

    assertThat(ConfigWarnings.of(config("n1=a:1", "data").withTls(tls).withClientPort(port)))
        .map(warning -> warning.replaceFirst(".* (\\S+), (which|and) .*", "$1"))
        .containsExactly("~", "$A", "$B", "$C", "$D", "$E");
  }

  @Test
  void commentsInTlsPathsAndBindHostsCauseWarnings() {
    TlsFiles tls =
        new TlsFiles(Path.of("key # a"), Path.of("crt # b"), Path.of("ca # c"))
            .withPassword(TlsPassword.fromFile(Path.of("one # d")))
            .withTrustedPassword(TlsPassword.fromFile(Path.of("two # e")));
    StoreConfig config =
        config("n1=a:1", "data")
            .withTls(tls)
            .withBindHost("0.0.0.0 # f")
            .withClientPort(ClientPortConfig.of(2).withBindHost("0.0.0.0 // g"));

    assertThat(ConfigWarnings.of(config))
        .map(warning -> warning.replaceFirst(".* the comment (.*), and is used .*", "$1"))
        .containsExactly("# a", "# b", "# c", "# d", "# e", "# f", "// g");
  }

  @Test
  void warningOmitsTheValueOfASecondSetting() {
    assertThat(ConfigWarnings.of(config("n1=a:1", "leases leasehold.tls.password=secret")))
        .singleElement()
        .asString()
        .doesNotContain("secret");
  }

  private static StoreConfig config(String members, String dir) {
    return StoreConfig.of("shop", "n1", Member.parseAll(members), Path.of(dir));
  }
}
