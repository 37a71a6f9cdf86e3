/** Who asks for what, on all protocols: the request log, and the figures of {@code kelvin top}. */
@NullMarked
package dev.kelvin.trace;

import org.jspecify.annotations.NullMarked;
