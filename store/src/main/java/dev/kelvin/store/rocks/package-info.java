/** RocksDB, its directories, and the format of its rows. */
package dev.kelvin.store.rocks;
