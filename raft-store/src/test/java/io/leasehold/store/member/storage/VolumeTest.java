package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class VolumeTest {

  @Test
  void onlySharesNeedAHeartbeat() {
    assertThat(List.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "fuse", "fuse.sshfs", "macfuse"))
        .allMatch(Volume::isShareType);
    assertThat(
            List.of("ext4", "xfs", "btrfs", "zfs", "overlay", "tmpfs", "fuseblk", "NTFS", "apfs"))
        .noneMatch(Volume::isShareType);
  }
}
