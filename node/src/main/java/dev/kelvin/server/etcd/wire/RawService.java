package dev.kelvin.server.etcd.wire;

import dev.kelvin.error.ApiError;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Binds a service whose messages are byte arrays. The bytes of a request go into the log as they
 * arrived, and responses are encoded directly. Methods without a handler refuse calls as
 * unimplemented.
 */
public final class RawService {
  private static final int UNIMPLEMENTED = 12;

  private RawService() {}

  /**
   * @param generated names, types and schema of the service's methods
   * @param methods handlers of unary methods, by name without that of the service
   * @param streams handlers of streams, by name without that of the service
   */
  public static ServerServiceDefinition bind(
      ServiceDescriptor generated,
      Map<String, Call.Method> methods,
      Map<String, ServerCallHandler<byte[], byte[]>> streams,
      ResponseEncoder answers,
      EventLoops eventLoops) {
    // The reflection service shows the schema descriptor.
    var service =
        ServiceDescriptor.newBuilder(generated.getName())
            .setSchemaDescriptor(generated.getSchemaDescriptor());
    var bound =
        new LinkedHashMap<MethodDescriptor<byte[], byte[]>, ServerCallHandler<byte[], byte[]>>();
    for (var descriptor : generated.getMethods()) {
      var raw = descriptor.toBuilder(Bytes.MARSHALLER, Bytes.MARSHALLER).build();
      service.addMethod(raw);
      var name = descriptor.getBareMethodName();
      var method = methods.getOrDefault(name, unimplemented(name));
      bound.put(
          raw,
          streams.getOrDefault(
              name,
              (call, headers) -> new Call(call, headers, method, answers, eventLoops.current())));
    }
    var definition = ServerServiceDefinition.builder(service.build());
    bound.forEach(definition::addMethod);
    return definition.build();
  }

  private static Call.Method unimplemented(String name) {
    var error = new ApiError(UNIMPLEMENTED, "kelvin: " + name + " is not implemented");
    return (request, exchange) -> exchange.refuse(error);
  }
}
