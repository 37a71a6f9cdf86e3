/** The commands of the node's program. */
package dev.kelvin.app.command;
