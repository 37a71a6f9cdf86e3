package dev.kelvin.server.rest;

import io.smallrye.common.annotation.NonBlocking;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Serves the OpenAPI 3.0 description of the HTTP port. The document is openapi.json in this
 * package. It is written by hand, and a test compares it with the resources.
 */
@Path("/openapi")
@NonBlocking
public class OpenApiResource {
  @GET
  @Produces(MediaType.APPLICATION_JSON)
  public byte[] document() {
    // Read for each request: requests are rare, so a cached copy would waste memory.
    try (var in = OpenApiResource.class.getResourceAsStream("openapi.json")) {
      if (in == null) {
        throw new FileNotFoundException("openapi.json is not in this program");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
