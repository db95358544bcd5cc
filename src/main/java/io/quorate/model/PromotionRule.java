package io.quorate.model;

import java.util.Locale;
import java.util.Optional;

/** How strongly a server is preferred for promotion. The constants are ordered from most to least preferred. */
public enum PromotionRule {
    MUST,
    PREFER,
    NEUTRAL,
    PREFER_NOT,
    MUST_NOT;

    /** The name used in commands and query results, such as {@code prefer_not}. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Empty for an unknown name. {@code must} is parsed but cannot be registered. */
    public static Optional<PromotionRule> parse(String name) {
        for (PromotionRule rule : values()) {
            if (rule.apiName().equals(name)) {
                return Optional.of(rule);
            }
        }
        return Optional.empty();
    }

    public boolean isMustOrPrefer() {
        return this == MUST || this == PREFER;
    }
}
