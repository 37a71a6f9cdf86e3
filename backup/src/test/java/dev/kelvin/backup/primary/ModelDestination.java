package dev.kelvin.backup.primary;

import dev.kelvin.backup.primary.ModelCluster.Change;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A destination whose listings lag. Requests for one name are exact. */
@NullMarked
final class ModelDestination {
  final String place;
  final Map<String, String> texts = new TreeMap<>();
  final Map<Long, List<Change>> timelines = new LinkedHashMap<>();
  final Set<Long> withGaps = new HashSet<>();
  final Set<String> listedTexts = new HashSet<>();
  final Map<Long, List<Change>> listedTimelines = new LinkedHashMap<>();
  boolean away;

  ModelDestination(String place) {
    this.place = place;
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
