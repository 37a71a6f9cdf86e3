/** Clients that make load, and measure it. */
package dev.kelvin.bench.load;
