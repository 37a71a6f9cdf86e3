/** Reads from the store, and the memory of their responses. */
package dev.kelvin.server.read;
