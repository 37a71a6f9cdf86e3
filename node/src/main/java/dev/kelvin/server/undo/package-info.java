/** The rules of undos and imports. {@link dev.kelvin.server.undo.UndoStep} applies them. */
@NullMarked
package dev.kelvin.server.undo;

import org.jspecify.annotations.NullMarked;
