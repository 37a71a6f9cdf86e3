package dev.kelvin.operator.children;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The Deployment or Job that a task is to have.
 *
 * @param missing which Secret or valid setting it lacks, in words
 */
@NullMarked
public record TaskObject(HasMetadata object, Optional<String> missing) {}
