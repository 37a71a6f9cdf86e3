/** Runs a cluster from which the JVM records its AOT cache. */
package dev.kelvin.app.training;
