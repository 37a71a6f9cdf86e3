/** Checkpoints, snapshot files, and stores that are restored from them. */
package dev.kelvin.store.snapshot;
