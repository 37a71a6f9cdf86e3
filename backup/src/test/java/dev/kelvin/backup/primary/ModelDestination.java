package dev.kelvin.backup.primary;

import dev.kelvin.backup.primary.ModelCluster.Change;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** A destination whose listings lag. Requests for one name are exact. */
@NullMarked
final class ModelDestination {
  final String place;
  final String endpoint;

  /** The oldest come first. */
  final Map<String, String> texts = new LinkedHashMap<>();

  final Map<Long, List<Change>> timelines = new LinkedHashMap<>();
  final Set<Long> withGaps = new HashSet<>();
  final Set<String> unreplicated = new TreeSet<>();
  final Set<String> listedTexts = new HashSet<>();
  final Map<Long, List<Change>> listedTimelines = new LinkedHashMap<>();
  boolean away;

  ModelDestination(String place, String endpoint) {
    this.place = place;
    this.endpoint = endpoint;
  }

  /** Whether this has a place and an endpoint, by any of its names. */
  boolean isAt(String otherPlace, String otherEndpoint) {
    return place.equals(otherPlace) && otherEndpoint.startsWith(endpoint);
  }

  /** As a lifecycle rule does, deletes the oldest objects. */
  void expire(int count) {
    catchUpListings();
    var oldest = texts.keySet().stream().limit(count).toList();
    oldest.forEach(texts::remove);
    oldest.forEach(listedTexts::remove);
  }

  /** Takes what is new in a bucket, except some objects, which are late. */
  void replicate(ModelDestination original, Random random) {
    for (var name : List.copyOf(original.unreplicated)) {
      if (random.nextInt(4) > 0 && original.texts.containsKey(name)) {
        texts.putIfAbsent(name, original.texts.get(name));
        original.unreplicated.remove(name);
      }
    }
    original.timelines.forEach(
        (id, changes) -> {
          if (ModelCluster.isPrefix(stored(id), changes)) {
            timelines.put(id, changes);
          }
        });
    withGaps.addAll(original.withGaps);
    catchUpListings();
  }

  @Override
  public String toString() {
    return endpoint + "/" + place;
  }

  void catchUpListings() {
    listedTexts.addAll(texts.keySet());
    listedTimelines.putAll(timelines);
  }

  void copy(ModelDestination original) {
    texts.putAll(original.texts);
    timelines.putAll(original.timelines);
    withGaps.addAll(original.withGaps);
    catchUpListings();
  }

  List<Change> stored(long timelineId) {
    return timelines.getOrDefault(timelineId, List.of());
  }

  List<Change> listed(long timelineId) {
    return listedTimelines.getOrDefault(timelineId, List.of());
  }
}
