/** Tables of results. */
package dev.kelvin.bench.report;
