/**
 * The commands for members, users, tenants and snapshots, and those that show the state of a
 * cluster.
 */
package dev.kelvin.cli.admin;
