package io.quorate.config;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.PseudoGtidKeys;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/** Checks regular expressions that need a capture group, or whose syntax depends on another key. */
final class PatternChecks {

    private PatternChecks() {}

    static void check(Configuration config, Checks checks) {
        for (Key<String> key : List.of(
                ClassificationKeys.DATA_CENTER_PATTERN,
                ClassificationKeys.REGION_PATTERN,
                ClassificationKeys.PHYSICAL_ENVIRONMENT_PATTERN)) {
            config.pattern(key)
                    .filter(pattern -> !pattern.hasGroup())
                    .ifPresent(pattern -> checks.error(
                            key,
                            key
                                    + " has no capture group; put the part of the host name to capture in parentheses, as in"
                                    + " \"[.]([^.]+)[.]example[.]com\""));
        }
        if (!config.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING)) {
            try {
                UserPattern.compileGo(config.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN));
            } catch (PatternSyntaxException e) {
                checks.error(
                        PseudoGtidKeys.PSEUDO_GTID_PATTERN,
                        "PseudoGTIDPattern is not a regular expression: " + e.getDescription()
                                + "; for plain text set PseudoGTIDPatternIsFixedSubstring");
            }
        }
    }
}
