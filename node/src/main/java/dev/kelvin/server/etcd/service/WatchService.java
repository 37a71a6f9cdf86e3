package dev.kelvin.server.etcd.service;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Reservation;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.etcd.stream.OpenStreams;
import dev.kelvin.server.etcd.stream.StreamSettings;
import dev.kelvin.server.etcd.stream.WatchCall;
import dev.kelvin.server.etcd.stream.WatchEncoder;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.Callers;
import dev.kelvin.server.etcd.wire.EventLoops;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.etcd.wire.Statuses;
import dev.kelvin.task.PeriodicTask;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The service {@code etcdserverpb.Watch}. Opens streams, and lets them send progress notifications.
 */
public final class WatchService {
  private final Node node;
  private final RequestHandler requests;
  private final ResponseEncoder answers;
  private final WatchEncoder encoder;
  private final EventLoops eventLoops;
  private final StreamSettings settings;
  private final int answerBytes;
  private final ScheduledExecutorService timer;
  private final OpenStreams open;
  private final Reservation unreadMemory;

  /**
   * @param answerBytes size of the largest response for a client that accepts fragments
   */
  public WatchService(
      Node node,
      RequestHandler requests,
      ResponseEncoder answers,
      EventLoops eventLoops,
      StreamSettings settings,
      int answerBytes,
      Reservation unreadMemory,
      OpenStreams open,
      ScheduledExecutorService timer) {
    this.node = node;
    this.requests = requests;
    this.answers = answers;
    encoder = new WatchEncoder(answers);
    this.eventLoops = eventLoops;
    this.settings = settings;
    this.answerBytes = answerBytes;
    this.open = open;
    this.unreadMemory = unreadMemory;
    this.timer = timer;
  }

  public Map<String, ServerCallHandler<byte[], byte[]>> streams() {
    return Map.of("Watch", this::watch);
  }

  private ServerCall.Listener<byte[]> watch(ServerCall<byte[], byte[]> call, Metadata headers) {
    boolean needsLeader = Call.requiresLeader(headers);
    var error = requests.admission().admit(needsLeader, false);
    var member = node.member();
    if (error != null || member.isEmpty()) {
      return refuse(call, error == null ? ApiError.STOPPED : error);
    }
    long interval = settings.progressInterval().toMillis();
    long jitter = ThreadLocalRandom.current().nextLong(Math.max(1, interval / 10));
    var opened =
        new WatchCall(
            call,
            unreadMemory,
            eventLoops.current(),
            requests,
            Callers.current(headers),
            answers,
            encoder,
            answerBytes);
    var stream = member.get().watches().open(opened);
    if (stream.isEmpty()) {
      return refuse(call, ApiError.STOPPED);
    }
    var ticks =
        PeriodicTask.start(
            timer, interval + jitter, "A watch's progress notification", opened::progressDue);
    var unregister = OpenStreams.endOnDrain(opened);
    opened.begin(
        stream.get(),
        () -> {
          ticks.cancel(false);
          unregister.run();
          open.remove(opened);
        });
    open.add(opened, needsLeader);
    return opened;
  }

  private static ServerCall.Listener<byte[]> refuse(
      ServerCall<byte[], byte[]> call, ApiError error) {
    call.close(Statuses.of(error), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
