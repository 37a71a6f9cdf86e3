package dev.kelvin.backup.writer;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The objects of a writer's timeline: the last listing, and the uploads since. Thread-safe. */
@NullMarked
final class Catalog {
  private final Repository repository;
  private final String id;
  private final Set<BackupObject> objects = new HashSet<>();

  Catalog(Repository repository, String id) {
    this.repository = repository;
    this.id = id;
  }

  String id() {
    return id;
  }

  synchronized Timeline timeline() {
    return new Timeline(id, List.copyOf(objects));
  }

  /**
   * @throws BackupException if the object is of another cluster
   */
  synchronized void add(BackupObject object) {
    if (!object.timeline().equals(id)) {
      throw new BackupException(
          Reason.CLUSTER_UNREACHABLE, "another cluster answers at the endpoints");
    }
    objects.add(object);
  }

  /** Lists the target. Uploads go on meanwhile. */
  Timeline refresh() throws IOException {
    var earlier = timeline().objects();
    var listed = repository.timeline(id).objects();
    synchronized (this) {
      earlier.forEach(objects::remove);
      objects.addAll(listed);
      return timeline();
    }
  }
}
