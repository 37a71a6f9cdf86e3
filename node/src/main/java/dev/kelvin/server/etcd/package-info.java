/**
 * etcd's gRPC API on the client port. Start reading at {@link dev.kelvin.server.etcd.EtcdServer},
 * which builds the gRPC server. {@link dev.kelvin.server.RequestHandler} carries out the requests.
 * Among the packages in {@code server}, only this one and {@code server.rest}, for the JSON
 * gateway, use grpc-java.
 */
package dev.kelvin.server.etcd;
