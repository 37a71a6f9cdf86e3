/**
 * Histograms for the packages that measure themselves. Recording is cheap enough for every request,
 * and counts never decrease. Other packages publish the results.
 */
package dev.kelvin.meter;
