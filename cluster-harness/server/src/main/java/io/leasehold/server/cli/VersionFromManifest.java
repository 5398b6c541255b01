package io.leasehold.server.cli;

import io.leasehold.store.protocol.Release;
import picocli.CommandLine.IVersionProvider;

/** Reads the version from the jar's manifest. */
final class VersionFromManifest implements IVersionProvider {

  @Override
  public String[] getVersion() {
    String version = VersionFromManifest.class.getPackage().getImplementationVersion();
    return new String[] {
      "leasehold "
          + (version == null ? "(not from a jar)" : version)
          + " (release "
          + Release.NUMBER
          + ")"
    };
  }
}
