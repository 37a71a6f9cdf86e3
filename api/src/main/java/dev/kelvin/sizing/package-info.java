/** The sizes on which a node and its operator must agree. */
package dev.kelvin.sizing;
