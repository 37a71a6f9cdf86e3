/** The file of {@code kelvin export}. docs/export.md describes it, and the console has it too. */
@NullMarked
package dev.kelvin.cli.export;

import org.jspecify.annotations.NullMarked;
