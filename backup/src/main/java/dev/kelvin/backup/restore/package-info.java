/** Rebuilds a past state from a snapshot and the changes after it. */
package dev.kelvin.backup.restore;
