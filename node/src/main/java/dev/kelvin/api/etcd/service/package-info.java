/** The gRPC services of the client port. */
package dev.kelvin.api.etcd.service;
