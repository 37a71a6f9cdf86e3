/** Applies the entries of the log, and publishes their changes. */
package dev.kelvin.store.apply;
