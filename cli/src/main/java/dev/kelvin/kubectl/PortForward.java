package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A {@code kubectl port-forward} from a free port of the loopback interface to a pod. */
@NullMarked
final class PortForward implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  /** The shell ends kubectl when its input ends. That also happens if this program is killed. */
  private static final String GUARD =
      "trap '' INT HUP QUIT; \"$@\" & exec >/dev/null 2>&1; read -r _; kill -9 $!; wait";

  private static final Pattern LISTENS =
      Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d+) .*");
  private static final int PATIENCE_SECONDS = 20;

  private final String pod;
  private final Process shell;
  private final CompletableFuture<Integer> port = new CompletableFuture<>();

  private PortForward(String pod, Process shell) {
    this.pod = pod;
    this.shell = shell;
  }

  /** Returns without waiting for kubectl. */
  static PortForward start(Kubectl kubectl, String pod, int podPort) {
    var command = new ArrayList<>(List.of("/bin/sh", "-c", GUARD, "sh"));
    command.addAll(
        kubectl.command("port-forward", "pod/" + pod, ":" + podPort, "--address=" + HOST));
    try {
      var forward =
          new PortForward(pod, new ProcessBuilder(command).redirectErrorStream(true).start());
      Thread.ofPlatform().daemon().start(forward::follow);
      return forward;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void follow() {
    var last = "kubectl has ended";
    try (var lines = shell.inputReader(UTF_8)) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        var listens = LISTENS.matcher(line);
        if (listens.matches()) {
          port.complete(Integer.valueOf(listens.group(1)));
        }
        last = line;
      }
    } catch (IOException e) {
      last = e.toString();
    }
    port.completeExceptionally(new IOException(last));
    close();
  }

  /** Waits for the local port. Fails once kubectl has ended, because anybody can take it then. */
  int port() throws IOException {
    String why;
    try {
      int number = port.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      if (isOpen()) {
        return number;
      }
      why = "kubectl has ended";
    } catch (ExecutionException e) {
      why = String.valueOf(port.exceptionNow().getMessage());
    } catch (TimeoutException e) {
      close();
      why = "no answer within " + PATIENCE_SECONDS + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    throw new ConnectException("no port-forward to " + pod + ": " + why);
  }

  boolean isOpen() {
    return shell.isAlive();
  }

  @Override
  public void close() {
    try {
      shell.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    shell.onExit().join();
  }
}
