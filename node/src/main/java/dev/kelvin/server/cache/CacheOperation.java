package dev.kelvin.server.cache;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.store.model.Outcome;
import io.netty.buffer.ByteBuf;

/**
 * A request of the binary protocol. The answer is a status byte, followed by the value for a GET.
 */
abstract class CacheOperation extends Operation {
  static final int OK = 1;
  static final int ERROR = 2;
  static final int NOT_FOUND = 3;

  private int status = ERROR;

  CacheOperation(Connection connection, ByteString key, boolean write, int size, int held) {
    super(connection, key, write, size, held);
  }

  final void answer(int known) {
    if (!answered()) {
      status = known;
      answer();
    }
  }

  @Override
  public final void refuse(ApiError error) {
    trace().refused(error);
    answer(ERROR);
  }

  @Override
  public void done(Outcome outcome) {
    trace().done(outcome);
    answer(OK);
  }

  @Override
  void encode(ByteBuf out) {
    out.writeByte(status);
  }

  @Override
  final TcpServerMeter.Result result() {
    return switch (status) {
      case OK -> TcpServerMeter.Result.OK;
      case NOT_FOUND -> TcpServerMeter.Result.NOT_FOUND;
      default -> TcpServerMeter.Result.ERROR;
    };
  }

  /** A frame that cannot be processed. It is answered with an error from the start. */
  static final class Refused extends CacheOperation {
    private final boolean last;

    /**
     * @param last whether the decoder cannot find the next frame
     */
    Refused(Connection connection, boolean last) {
      super(connection, null, false, 0, 0);
      this.last = last;
      answer(ERROR);
    }

    @Override
    boolean last() {
      return last;
    }

    @Override
    void begin() {
      throw new IllegalStateException("answered before");
    }
  }

  static final class Set extends CacheOperation {
    private final RequestHandler requests;
    private PutRequest put;
    private byte[] payload;
    private final int seconds;

    /**
     * @param payload the put, encoded
     * @param seconds time to live; 0 for no expiry
     */
    Set(
        Connection connection,
        RequestHandler requests,
        PutRequest put,
        byte[] payload,
        int seconds,
        int size,
        int held) {
      super(connection, put.getKey(), true, size, held);
      this.requests = requests;
      this.put = put;
      this.payload = payload;
      this.seconds = seconds;
    }

    @Override
    void begin() {
      if (seconds < 0) {
        answer(ERROR);
      } else if (seconds == 0) {
        requests.writes().put(put, payload, this);
      } else {
        requests.writes().put(put, seconds, this);
      }
      // The log holds the data from now on, if the request was accepted.
      put = null;
      payload = null;
    }
  }

  static final class Get extends CacheOperation {
    private final RequestHandler requests;
    private ByteString value;

    Get(Connection connection, RequestHandler requests, ByteString key, int size, int held) {
      super(connection, key, false, size, held);
      this.requests = requests;
    }

    @Override
    void begin() {
      requests.reads().range(RangeRequest.newBuilder().setKey(key()).build(), this);
    }

    @Override
    public void done(Outcome outcome) {
      trace().done(outcome);
      var found = (RangeResponse) ((Outcome.Done) outcome).response();
      if (hold(found, 1)) {
        value = found.getKvsCount() == 0 ? null : found.getKvs(0).getValue();
        answer(value == null ? NOT_FOUND : OK);
      }
    }

    @Override
    void takeBack() {
      super.takeBack();
      value = null;
    }

    @Override
    void encode(ByteBuf out) {
      super.encode(out);
      if (value != null) {
        out.writeIntLE(value.size());
        out.writeBytes(value.asReadOnlyByteBuffer());
      }
    }
  }
}
