/** What all commands share: the connection, its options, the streams and the exit codes. */
package dev.kelvin.cli.session;
