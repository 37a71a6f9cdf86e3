/**
 * Background work: periodic tasks, versions of files that they look at, low priorities, and
 * warnings that recur.
 */
package dev.kelvin.task;
