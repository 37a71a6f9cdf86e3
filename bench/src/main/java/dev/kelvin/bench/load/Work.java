package dev.kelvin.bench.load;

/** A step of a benchmark. */
public interface Work {
  void run() throws InterruptedException;
}
