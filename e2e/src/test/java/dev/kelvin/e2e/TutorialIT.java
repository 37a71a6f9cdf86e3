package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The commands of docs/tutorial.md work, and print what it shows. */
@Isolated("replaces the operator")
class TutorialIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  /** A command after its prompt, and the lines below it. */
  private static final Pattern STEP =
      Pattern.compile("^    \\$ (?<command>.*)\n(?<output>(    [^$].*\n)*)", Pattern.MULTILINE);

  private final Shell shell = Kubernetes.get().shell();

  @Test
  void fromAnEmptyKubernetesToARestore() {
    Kubernetes.get().withoutOperator();
    shell.run("kubectl config set-context --current --namespace " + SCENARIO.namespace());
    var prelude = "";
    var last = "";
    for (var step = STEP.matcher(Project.read("docs/tutorial.md")); step.find(); ) {
      var command = step.group("command");
      var expected = step.group("output").replaceAll("(?m)^    ", "");
      System.out.println("$ " + command);
      if (command.startsWith("export ")) {
        prelude += command + "\n";
      } else if (!command.equals("make image")) {
        var values = command.startsWith("helm install") ? Kubernetes.imageValues() : "";
        var output = shell.run(prelude + command + values);
        if (!expected.isEmpty()) {
          assertEquals(expected, output, command);
          last = output;
        }
      }
    }
    assertEquals("/shop/price\n10\n/shop/stock\n3\n", last);
  }
}
