/** Lists folders, their sizes, and leases, for the console and {@code kelvin usage}. */
@NullMarked
package dev.kelvin.store.catalog;

import org.jspecify.annotations.NullMarked;
