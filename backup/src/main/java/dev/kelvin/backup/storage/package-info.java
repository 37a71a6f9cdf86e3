/** The places where backups are kept: S3 and directories. */
package dev.kelvin.backup.storage;
