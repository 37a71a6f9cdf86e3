/** Starts the node and its servers, and stops them. */
package dev.kelvin.app.server;
