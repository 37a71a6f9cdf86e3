/** What only {@code kelvin etcdctl} has: its commands, options and formats. */
package dev.kelvin.cli.etcdctl;
