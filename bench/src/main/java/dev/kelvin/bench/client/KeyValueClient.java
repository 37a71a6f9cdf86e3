package dev.kelvin.bench.client;

import java.io.Closeable;
import java.io.IOException;

/** A connection of a protocol that reads and writes single keys. */
public interface KeyValueClient extends Closeable {
  void get(Keys keys, int number) throws IOException;

  void put(Keys keys, int number) throws IOException;
}
