/** Operations with a fixed amount of work, which check their answers. */
@NullMarked
package dev.kelvin.bench.operation;

import org.jspecify.annotations.NullMarked;
