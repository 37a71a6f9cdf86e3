/** The commands for keys, watches and leases. */
package dev.kelvin.cli.keys;
