/** Calls with a stream of responses, which go at the pace of their clients. */
package dev.kelvin.server.etcd.stream;
