/** Clients of each interface, which wait for their answers and check them. */
@NullMarked
package dev.kelvin.bench.client;

import org.jspecify.annotations.NullMarked;
