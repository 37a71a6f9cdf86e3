/** The page for Prometheus. */
package dev.kelvin.app.metrics;
