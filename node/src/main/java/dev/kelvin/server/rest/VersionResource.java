package dev.kelvin.server.rest;

import dev.kelvin.server.EtcdVersion;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Serves the versions: those that etcd reports, and that of Kelvin. */
@Path("/version")
@NonBlocking
public class VersionResource {
  private final String body;

  VersionResource(@ConfigProperty(name = "quarkus.application.version") String kelvin) {
    body =
        EntryJson.JSON
            .createObjectBuilder()
            .add("etcdserver", EtcdVersion.SERVER)
            .add("etcdcluster", EtcdVersion.CLUSTER)
            .add("storage", EtcdVersion.STORAGE)
            .add("kelvin", kelvin)
            .build()
            .toString();
  }

  @GET
  @Produces(MediaType.APPLICATION_JSON)
  public String version() {
    return body;
  }
}
