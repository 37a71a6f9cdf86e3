package dev.kelvin.bench.client;

import com.google.common.io.LittleEndianDataInputStream;
import com.google.common.io.LittleEndianDataOutputStream;
import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.Socket;

/** A connection of the binary cache protocol. */
public final class CacheClient implements KeyValueClient {
  private static final int SET = 1;
  private static final int GET = 2;
  private static final int OK = 1;
  private static final int NO_EXPIRY = 0;

  private final Socket socket;
  private final LittleEndianDataInputStream in;
  private final LittleEndianDataOutputStream out;

  public CacheClient(Socket socket) throws IOException {
    this.socket = socket;
    in = new LittleEndianDataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new LittleEndianDataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  @Override
  public void get(Keys keys, int number) throws IOException {
    out.write(GET);
    field(keys.key(number));
    send();
    Expect.number(in.readInt(), keys.valueBytes());
    in.readFully(new byte[keys.valueBytes()]);
  }

  @Override
  public void put(Keys keys, int number) throws IOException {
    out.write(SET);
    field(keys.key(number));
    field(keys.newValue());
    out.writeInt(NO_EXPIRY);
    send();
  }

  private void field(ByteString bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
  }

  private void send() throws IOException {
    out.flush();
    Expect.number(in.read(), OK);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
