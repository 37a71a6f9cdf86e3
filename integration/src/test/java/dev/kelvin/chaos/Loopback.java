package dev.kelvin.chaos;

import dev.kelvin.checker.process.Place;
import java.util.List;
import java.util.stream.Stream;

/** Nodes beside each other on loopback, where nothing can come between them. */
final class Loopback implements Links {
  private final List<Place> places;

  Loopback(int nodes) {
    places = Stream.generate(Place::onLoopback).limit(nodes).toList();
  }

  @Override
  public Place place(int node) {
    return places.get(node);
  }

  @Override
  public boolean canBeCut() {
    return false;
  }

  @Override
  public void cut(int from, int to) {
    throw new UnsupportedOperationException("loopback has no links to cut");
  }

  @Override
  public void slow(int from, int to, int kbits) {
    throw new UnsupportedOperationException("loopback has no links to slow");
  }

  @Override
  public void mend(int from, int to) {
    throw new UnsupportedOperationException("loopback has no links to mend");
  }

  @Override
  public void close() {
    // Nothing was made.
  }
}
