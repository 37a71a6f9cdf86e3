/**
 * The command line, {@code kelvin}. It uses no framework, and no library except protobuf's, so that
 * it starts quickly. Start reading at {@link dev.kelvin.cli.command.Commands}.
 */
package dev.kelvin.cli;
