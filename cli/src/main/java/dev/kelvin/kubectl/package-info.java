/** The plugin {@code kubectl kelvin}. Start reading at {@link dev.kelvin.kubectl.Plugin}. */
package dev.kelvin.kubectl;
