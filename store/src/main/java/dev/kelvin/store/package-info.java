/**
 * The replicated state machine: etcd's multi-version key-value model on RocksDB. Start reading at
 * {@link dev.kelvin.store.Store}. docs/internals/store-layout.md describes the data on disk.
 */
package dev.kelvin.store;
