/** The values that the store takes and returns, and the interfaces of its users. */
package dev.kelvin.store.model;
