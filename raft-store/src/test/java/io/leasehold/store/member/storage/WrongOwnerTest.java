package io.leasehold.store.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX owners")
final class WrongOwnerTest {

  @Test
  void onlyDeniedAccessToAnotherUsersFilesNamesTheOwner(@TempDir Path data) throws IOException {
    String owner = Files.getOwner(data).getName();
    String lock = data.resolve("store/node.lock").toString();

    assertThat(WrongOwner.remedy(new AccessDeniedException(lock), "other").orElseThrow())
        .contains(data + " belongs to " + owner, "runs as other", "chown -R");
    assertThat(WrongOwner.remedy(new AccessDeniedException(lock), owner)).isEmpty();
    assertThat(WrongOwner.remedy(new FileSystemException(lock), "other")).isEmpty();
  }
}
