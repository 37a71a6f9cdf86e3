/**
 * Decides who is primary, by the record in a backup destination. It reaches clusters and
 * destinations only through {@link dev.kelvin.backup.primary.Site} and {@link
 * dev.kelvin.backup.repository.Texts}, and never waits, so that a simulation can run it.
 */
package dev.kelvin.backup.primary;
