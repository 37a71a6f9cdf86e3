/**
 * The servers of the plain TCP protocols: the binary cache protocol and JSON lines
 * (docs/protocols.md). They decode requests, limit the memory of clients, keep the order of the
 * requests on a connection, and pass the requests to {@link dev.kelvin.server.RequestHandler}.
 * Start reading at {@link dev.kelvin.server.cache.TcpServers}.
 */
package dev.kelvin.server.cache;
