/** The tenants of a store, what they use, and the rules of their limits. */
@NullMarked
package dev.kelvin.store.tenant;

import org.jspecify.annotations.NullMarked;
