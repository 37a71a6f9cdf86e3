/**
 * Keeps a member whose disk has gone back in time from doing harm. Like the Raft core, it has no
 * thread and no clock. docs/internals/amnesia.md explains it.
 */
package dev.kelvin.amnesia;
