/**
 * The code that all servers share: request checks, limits, and the path of a request to the replica
 * or the reader. Nothing here depends on a transport. Start reading at {@link
 * dev.kelvin.server.RequestHandler}.
 */
package dev.kelvin.server;
