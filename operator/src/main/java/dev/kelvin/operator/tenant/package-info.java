/** Gives KvTenants their tenants, users and Secrets, in rounds of their own for each cluster. */
@NullMarked
package dev.kelvin.operator.tenant;

import org.jspecify.annotations.NullMarked;
