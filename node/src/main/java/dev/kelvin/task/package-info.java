/** Background work: periodic tasks, versions of files that they look at, and low priorities. */
package dev.kelvin.task;
