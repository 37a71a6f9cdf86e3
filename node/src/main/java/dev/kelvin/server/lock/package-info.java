/** Locks and elections, made of requests for keys, leases and watches. */
package dev.kelvin.server.lock;
