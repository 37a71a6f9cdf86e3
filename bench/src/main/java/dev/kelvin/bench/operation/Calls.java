package dev.kelvin.bench.operation;

import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.client.Member;
import dev.kelvin.bench.client.Parallel;
import dev.kelvin.bench.client.Parallel.Call;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;

/** Makes operations that repeat a call. The number of calls shrinks with the scale. */
record Calls(Clients clients, Workload workload) {
  interface Connector<C> {
    C open(Member member) throws IOException, InterruptedException;
  }

  Operation of(int count, int parallel, Call<Member> call) {
    var members = clients.members(parallel);
    return _ -> () -> Parallel.each(members, workload.scaled(count), call);
  }

  /** Each client has a connection or a stream of its own, whose opening is not timed. */
  <C extends Closeable> Operation over(
      Connector<C> connector, int count, int parallel, Call<C> call) {
    return afterwards -> {
      var opened = new ArrayList<C>();
      for (var member : clients.members(parallel)) {
        opened.add(afterwards.register(connector.open(member)));
      }
      return () -> Parallel.each(opened, workload.scaled(count), call);
    };
  }

  /** Reads a range that must answer with so many keys. */
  Operation reading(int count, int parallel, RangeRequest.Builder range, int keys) {
    var request = range.build();
    return of(count, parallel, (member, _) -> member.read(request.toBuilder(), keys));
  }
}
