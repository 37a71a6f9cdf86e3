/** The commands that read the past and write it back: history, diff, undo, export and import. */
package dev.kelvin.cli.history;
