/** The commands in the log, and their encodings. */
package dev.kelvin.store.command;
