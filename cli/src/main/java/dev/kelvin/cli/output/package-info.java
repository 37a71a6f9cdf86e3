/** The formats in which commands print. */
package dev.kelvin.cli.output;
