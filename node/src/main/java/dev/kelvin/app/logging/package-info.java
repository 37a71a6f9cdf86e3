/** The formats and the output of the log. */
package dev.kelvin.app.logging;
