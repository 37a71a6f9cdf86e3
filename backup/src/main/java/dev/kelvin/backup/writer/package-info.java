/** Copies snapshots and changes from a cluster to a target. */
package dev.kelvin.backup.writer;
