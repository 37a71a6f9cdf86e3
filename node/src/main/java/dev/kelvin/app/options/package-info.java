/** The options of a node, from the command line, the environment and a file. */
package dev.kelvin.app.options;
