/** The client {@code kelvin migrate}, which moves the data of a running etcd into a cluster. */
@NullMarked
package dev.kelvin.migration;

import org.jspecify.annotations.NullMarked;
