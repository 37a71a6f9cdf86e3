package dev.kelvin.e2e;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives a test class a namespace of its own, which enforces the restricted Pod Security Standard,
 * and the shell; prints what a person would look at when a test fails.
 */
final class Scenario
    implements BeforeAllCallback,
        AfterAllCallback,
        LifecycleMethodExecutionExceptionHandler,
        TestExecutionExceptionHandler {
  private final Supplier<Kubernetes> kubernetes;
  private final String suffix;
  private Shell shell;
  private String namespace;

  Scenario() {
    this(Kubernetes::get);
  }

  /** On a cluster of the test class's own. */
  Scenario(Supplier<Kubernetes> kubernetes) {
    this(kubernetes, "");
  }

  /** With a suffix for the name, a test class can have a second namespace. */
  Scenario(Supplier<Kubernetes> kubernetes, String suffix) {
    this.kubernetes = kubernetes;
    this.suffix = suffix;
  }

  Kubernetes kubernetes() {
    return kubernetes.get();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isNested(context)) {
      return;
    }
    shell = kubernetes().shell();
    namespace =
        "e2e-"
            + context
                .getRequiredTestClass()
                .getSimpleName()
                .replaceAll("IT$", "")
                .toLowerCase(Locale.ROOT)
            + suffix;
    renewNamespace();
  }

  /** Such a class works in the namespace of its outer class. */
  private static boolean isNested(ExtensionContext context) {
    return context.getRequiredTestClass().isMemberClass();
  }

  /** Deletes the namespace with all that is in it, and creates it again. */
  void renewNamespace() {
    shell.run("kubectl delete namespace %s --ignore-not-found".formatted(namespace));
    shell.run("kubectl create namespace " + namespace);
    shell.run(
        "kubectl label namespace %s pod-security.kubernetes.io/enforce=restricted"
            .formatted(namespace));
  }

  String namespace() {
    return namespace;
  }

  /** Runs {@code kubectl} in the namespace; it must succeed. */
  String kubectl(String arguments) {
    return shell.run(command(arguments));
  }

  /** Runs {@code kubectl} in the namespace; it may fail. */
  Shell.Said attempt(String arguments) {
    return shell.attempt(command(arguments));
  }

  /** Creates or changes a Secret. Its content is a map in YAML. */
  void secret(String name, String content) {
    kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: Secret
        metadata: {name: %s}
        stringData: %s
        END
        """
            .formatted(name, content));
  }

  /** Creates a small volume claim. */
  void claim(String name) {
    kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %s}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        END
        """
            .formatted(name));
  }

  private String command(String arguments) {
    return "kubectl --namespace %s %s".formatted(namespace, arguments);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    tell(context);
    throw failure;
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    tell(context);
    throw failure;
  }

  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    tell(context);
    throw failure;
  }

  private void tell(ExtensionContext context) {
    var title = context.getRequiredTestClass().getSimpleName() + ": " + context.getDisplayName();
    System.out.println("---- what was seen when it failed: " + title);
    for (var command :
        List.of(
            command("get kv,statefulset,pod,pvc,pdb,svc -o wide"),
            command("get kv -o yaml"),
            command("get events --sort-by=.metadata.creationTimestamp"),
            command("logs -l app.kubernetes.io/name=kelvin --tail=60 --prefix --timestamps=false"),
            command("logs -l app.kubernetes.io/name=kelvin --tail=30 --prefix --previous"),
            command("logs -l app.kubernetes.io/name=kelvin-task --tail=30 --prefix"),
            command("logs checker --tail=40"),
            "kubectl --namespace %s get pod,event".formatted(Kubernetes.OPERATOR_NAMESPACE),
            "kubectl --namespace %s logs -l app.kubernetes.io/name=kelvin-operator --tail=200"
                .formatted(Kubernetes.OPERATOR_NAMESPACE))) {
      System.out.printf("$ %s%n%s%n", command, shell.attempt(command).output());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (shell == null || isNested(context)) {
      return;
    }
    shell.run("kubectl delete namespace %s --wait=false".formatted(namespace));
  }
}
