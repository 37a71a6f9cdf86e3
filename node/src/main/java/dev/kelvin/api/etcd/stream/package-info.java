/** Calls with a stream of responses, which go at the pace of their clients. */
package dev.kelvin.api.etcd.stream;
