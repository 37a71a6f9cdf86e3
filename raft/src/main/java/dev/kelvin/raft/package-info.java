/**
 * The Raft consensus algorithm, without threads, clock or I/O. Start reading at {@link
 * dev.kelvin.raft.Raft}. docs/internals/raft.md describes the whole package.
 */
package dev.kelvin.raft;
