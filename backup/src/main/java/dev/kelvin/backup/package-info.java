/** What all parts of {@code kelvin backup} share: failures, JSON and local files. */
package dev.kelvin.backup;
