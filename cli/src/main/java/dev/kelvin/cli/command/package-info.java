/** The table of all commands, and transactions, whose text consists of commands. */
package dev.kelvin.cli.command;
