/** The errors of the API, whose texts clients compare, and the reasons why files cannot be used. */
package dev.kelvin.error;
