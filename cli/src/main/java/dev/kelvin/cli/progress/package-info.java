/** How long commands show that they advance. */
package dev.kelvin.cli.progress;
