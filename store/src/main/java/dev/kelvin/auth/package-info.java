/**
 * Users, roles and permissions. The same changes in the same order lead to the same state on every
 * member, so this package uses no clock, no randomness and no I/O.
 */
package dev.kelvin.auth;
