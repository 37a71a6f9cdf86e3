/** The format of a backup, as docs/internals/backup-format.md describes it. */
package dev.kelvin.backup.repository;
