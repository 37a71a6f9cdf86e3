package dev.kelvin.process;

import dev.kelvin.checker.process.EtcdProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** An etcd of one member, to be asked what Kelvin is asked. */
final class Etcd {
  private Etcd() {}

  /** Empty if there is no etcd on PATH. */
  static Optional<EtcdProcess> start(Path directory) throws InterruptedException {
    if (EtcdProcess.installedVersion().isEmpty()) {
      return Optional.empty();
    }
    var etcd = new EtcdProcess(directory, "etcd");
    try {
      etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
      return Optional.of(etcd);
    } catch (RuntimeException e) {
      // Nobody else can end what runs.
      etcd.close();
      throw e;
    }
  }
}
