package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.base.text.Suggestion;
import io.quorate.config.keys.HostPattern;
import java.util.regex.PatternSyntaxException;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

class RegexSyntaxTest {

    private static boolean patternMatches(String expression, String text) {
        return UserPattern.compileGo(expression).isFoundIn(text);
    }

    @Test
    void supportsGoNamedGroups() {
        assertThat(patternMatches("^(?P<dc>[a-z]+)-", "ams-db1")).isTrue();
    }

    @Test
    void supportsPosixClasses() {
        assertThat(patternMatches("^[[:alpha:]]+[[:digit:]]$", "db1")).isTrue();
        assertThat(patternMatches("^[[:alpha:]]+$", "12:")).isFalse();
        assertThat(patternMatches("^[^[:digit:]_]$", "a")).isTrue();
        assertThat(patternMatches("^[[:^digit:]]$", "1")).isFalse();
        Assertions.assertThatExceptionOfType(PatternSyntaxException.class)
                .isThrownBy(() -> UserPattern.compileGo("[[:nope:]]"));
    }

    @Test
    void bracketsAndAmpersandsInACharacterClassAreLiteral() {
        assertThat(patternMatches("^[[a]$", "[")).isTrue();
        assertThat(patternMatches("^[a&&b]$", "&")).isTrue();
        assertThat(patternMatches("^[]a]$", "]")).isTrue();
        assertThat(patternMatches("^[^]a]$", "]")).isFalse();
        assertThat(patternMatches("^[\\]a]$", "]")).isTrue();
    }

    @Test
    void anIpAddressPatternMatchesOnlyThatAddress() {
        assertThat(HostPattern.compile("10.0.0.1").isFoundIn("10.0.0.1:3306")).isTrue();
        assertThat(HostPattern.compile("10.0.0.1").isFoundIn("10.0.0.11:3306")).isFalse();
        assertThat(HostPattern.compile("10.0.0.1").isFoundIn("110.0.0.1:3306")).isFalse();
        assertThat(HostPattern.compile("10.0.0.1").isFoundIn("10a0.0.1:3306")).isFalse();
        assertThat(HostPattern.compile("::1").isFoundIn("::1:3306")).isTrue();
        assertThat(HostPattern.compile("::1").isFoundIn("fe80::1:3306")).isFalse();
    }

    @Test
    void hostPatternsThatAreNotIpAddressesMatchSubstrings() {
        assertThat(HostPattern.compile("db.:3306").isFoundIn("my-db1:3306.x")).isTrue();
        assertThat(HostPattern.compile("db:3306").isFoundIn("adb:33066")).isTrue();
        assertThat(HostPattern.compile("300.0.0.1").isFoundIn("1300.0.0.12:1")).isTrue();
    }

    @Test
    void editDistanceCountsATranspositionOnce() {
        assertThat(Suggestion.distance("abcd", "abdc")).isEqualTo(1);
        assertThat(Suggestion.distance("abcd", "abd")).isEqualTo(1);
        assertThat(Suggestion.distance("", "abc")).isEqualTo(3);
        assertThat(ConfigMerger.nearestKey("MySQLToplogyUser")).contains("MySQLTopologyUser");
        assertThat(ConfigMerger.nearestKey("listnaddress")).contains("ListenAddress");
        assertThat(ConfigMerger.nearestKey("x")).isEmpty();
    }
}
