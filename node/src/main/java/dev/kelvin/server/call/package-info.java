/** A request in progress and its response, for any protocol. */
package dev.kelvin.server.call;
