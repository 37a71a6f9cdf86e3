/** Ranges and compares, by etcd's rules. */
package dev.kelvin.store.read;
