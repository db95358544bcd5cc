package io.quorate.service;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.service.api.v2.ProblemCode;
import java.util.Map;

/**
 * A tag filter. {@code name} and {@code name=value} match servers that have the tag. {@code ~name} matches servers
 * without the tag, and {@code ~name=value} those that have it with another value. A leading {@code !} is the same as
 * {@code ~}.
 */
public record TagSelector(String name, String value, boolean hasValue, boolean isNegated) {

    public static TagSelector parse(String selector) {
        String text = selector.strip();
        boolean negated = text.startsWith("~") || text.startsWith("!");
        String expression = negated ? text.substring(1) : text;
        int equalsIndex = expression.indexOf('=');
        String name = (equalsIndex < 0 ? expression : expression.substring(0, equalsIndex)).strip();
        if (name.isEmpty()) {
            throw new Rejected(ProblemCode.INVALID_PARAMETER, "No tag given: expected tag=name or tag=name=value")
                    .because(Cause.EMPTY_TAG.of());
        }
        return new TagSelector(
                name,
                equalsIndex < 0 ? "" : expression.substring(equalsIndex + 1).strip(),
                equalsIndex >= 0,
                negated);
    }

    public boolean matches(Map<String, String> tags) {
        String actualValue = tags.get(name);
        if (!hasValue) {
            return (actualValue != null) != isNegated;
        }
        return actualValue != null && actualValue.equals(value) != isNegated;
    }

    @Override
    public String toString() {
        return (isNegated ? "~" : "") + name + (hasValue ? "=" + value : "");
    }
}
