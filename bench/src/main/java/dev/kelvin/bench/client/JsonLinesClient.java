package dev.kelvin.bench.client;

import dev.kelvin.bench.cluster.Root;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A connection of JSON lines, with keys and values in base64. */
public final class JsonLinesClient implements KeyValueClient {
  private final Socket socket;
  private final BufferedReader answers;

  public JsonLinesClient(Socket socket, boolean logIn) throws IOException {
    this.socket = socket;
    answers =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    if (logIn) {
      var login =
          "\"op\":\"login\",\"user\":\"%s\",\"password\":\"%s\""
              .formatted(Root.NAME, Root.PASSWORD);
      ask(login, "\"user\"");
    }
  }

  @Override
  public void get(Keys keys, int number) throws IOException {
    ask(request("get", keys, number), "\"value\"");
  }

  @Override
  public void put(Keys keys, int number) throws IOException {
    var value = Web.base64(keys.newValue());
    ask(request("put", keys, number) + ",\"value\":\"" + value + "\"", "\"revision\"");
  }

  private static String request(String op, Keys keys, int number) {
    var key = Web.base64(keys.key(number));
    return "\"op\":\"" + op + "\",\"encoding\":\"base64\",\"key\":\"" + key + "\"";
  }

  private void ask(String fields, String expected) throws IOException {
    socket.getOutputStream().write(("{" + fields + "}\n").getBytes(StandardCharsets.ISO_8859_1));
    Expect.occurrences(String.valueOf(answers.readLine()), expected, 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
