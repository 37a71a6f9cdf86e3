/**
 * Shows the values that a Kubernetes API server stores. Start reading at {@link ObjectView}.
 *
 * <p>A value is decoded into a tree, as its JSON would be: {@link Fields}, lists, strings and
 * {@link Literal}s.
 */
package dev.kelvin.kubernetes;
