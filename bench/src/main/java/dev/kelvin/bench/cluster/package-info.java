/** The processes that are measured. */
package dev.kelvin.bench.cluster;
