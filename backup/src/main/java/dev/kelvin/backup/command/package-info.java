/** The commands of {@code kelvin backup}. */
package dev.kelvin.backup.command;
