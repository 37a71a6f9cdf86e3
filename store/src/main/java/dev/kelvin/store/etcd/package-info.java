/** Reads and writes the files of etcd 3.4 to 3.7. docs/internals/etcd-files.md has their layout. */
@NullMarked
package dev.kelvin.store.etcd;

import org.jspecify.annotations.NullMarked;
