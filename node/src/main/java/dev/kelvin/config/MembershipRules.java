package dev.kelvin.config;

import org.jspecify.annotations.NullMarked;

/**
 * Which changes of members a node allows.
 *
 * @param strict whether a change is refused if too few voters would be running afterwards
 */
@NullMarked
public record MembershipRules(int maxLearners, boolean strict) {
  public static final MembershipRules DEFAULT = new MembershipRules(1, true);
}
