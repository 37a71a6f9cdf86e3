/**
 * The durable Raft log in segment files. Start reading at {@link dev.kelvin.log.DurableLog}. The
 * file format is described in docs/internals/log-format.md.
 */
package dev.kelvin.log;
