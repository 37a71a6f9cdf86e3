package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.DefragmentResponse;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code defrag} of etcdctl. It asks one node after the other, so that only one is
 * busy.
 */
@NullMarked
final class Defragmentation {
  private static final Method<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
      new Method<>("Maintenance/Defragment", DefragmentResponse.parser(), true, false);

  private Defragmentation() {}

  static int run(Given given, Session session) throws IOException {
    int exit = Exit.OK;
    for (var node : Node.chosen(given, session)) {
      long begin = System.nanoTime();
      var member = "etcd member[" + node.name() + "].";
      var request = DefragmentRequest.getDefaultInstance();
      if (node.ask(DEFRAGMENT, request, "Failed to defragment " + member, session).isPresent()) {
        session.println("Finished defragmenting " + member + " took " + Durations.since(begin));
        session.out().flush();
      } else {
        exit = Exit.FAILURE;
      }
    }
    return exit;
  }
}
