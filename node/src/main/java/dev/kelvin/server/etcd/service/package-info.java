/** The gRPC services of the client port. */
package dev.kelvin.server.etcd.service;
