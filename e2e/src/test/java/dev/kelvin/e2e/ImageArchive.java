package dev.kelvin.e2e;

import java.nio.file.Path;

/** The images of this machine's Docker as one file, which is made once for all nodes of a run. */
final class ImageArchive {
  private static final Path FILE = Project.ROOT.resolve("e2e/target/images.tar");
  private static final String OTHER = Kubernetes.REPOSITORY + "/node:" + Kubernetes.OTHER_VERSION;

  private static boolean saved;

  private ImageArchive() {}

  /** Copies the images into a node that is a container. */
  static void copyInto(Shell shell, String container) {
    save(shell);
    shell.run(
        """
        docker exec -i %1$s ctr -n k8s.io images import - < '%2$s' &&
        docker exec %1$s sh -c '
          name=$(ctr -n k8s.io images ls -q | grep -F %3$s) && ctr -n k8s.io images tag $name ${name%%:*}:%4$s'
        """
            .formatted(container, FILE, OTHER, Project.version()));
  }

  /**
   * The JVMs of the nodes live for minutes here, in which the optimizing compiler and compiling
   * ahead would take more than they give.
   */
  private static synchronized void save(Shell shell) {
    if (saved) {
      return;
    }
    FILE.toFile().deleteOnExit();
    shell.run(
        """
        docker build --quiet --tag %1$s - <<'END' &&
        FROM %2$s
        USER 0:0
        RUN echo TieredStopAtLevel=1 +UnlockDiagnosticVMOptions -AOTReplayTraining >> /opt/kelvin/jvm.flags
        USER 65532:65532
        END
        docker save --output '%5$s' %1$s %3$s %4$s
        """
            .formatted(
                OTHER,
                Kubernetes.image("node"),
                Kubernetes.image("operator"),
                Kubernetes.image("client"),
                FILE));
    saved = true;
  }
}
