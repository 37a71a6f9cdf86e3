/** What the ports of a node and its connections to other nodes share: TLS, and gRPC's framing. */
package dev.kelvin.transport;
