/** Divides the memory of a node. Start reading at {@link dev.kelvin.memory.MemoryPlan}. */
@NullMarked
package dev.kelvin.memory;

import org.jspecify.annotations.NullMarked;
