/** Calls and their HTTP/2 frames, with and without grpc-java. */
package dev.kelvin.api.etcd.wire;
