/** Scans of the keys at a revision, and the caches that make them fast. */
package dev.kelvin.store.scan;
