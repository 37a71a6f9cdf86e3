/** Calls and their HTTP/2 frames, with and without grpc-java. */
package dev.kelvin.server.etcd.wire;
