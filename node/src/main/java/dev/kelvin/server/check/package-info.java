/** Decides whether a request is taken: its form, rights, quotas and memory. */
package dev.kelvin.server.check;
