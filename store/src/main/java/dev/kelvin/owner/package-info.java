/**
 * Counts the work that clients cause, and decides who is served next. docs/fairness.md has the
 * rules.
 */
package dev.kelvin.owner;
