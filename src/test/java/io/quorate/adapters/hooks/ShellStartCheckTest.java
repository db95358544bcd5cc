package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellStartCheckTest {

    private static HookSettings settings(String shell, String hook) {
        return HookSettings.of(Map.of(HookPoint.PRE_FAILOVER, List.of(hook)), shell, Duration.ofSeconds(60), Set.of());
    }

    @Test
    void startsTheShellButRunsNoHook(@TempDir Path folder) {
        assertThat(ShellStartCheck.findStartFailure(settings("sh", "touch " + folder.resolve("ran"))))
                .isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void failureMessageNamesTheMissingShell() {
        assertThat(ShellStartCheck.findStartFailure(settings("/nonexistent/shell", "true"))
                        .orElseThrow())
                .contains("/nonexistent/shell");
    }

    @Test
    void passesIfTheConfiguredShellStartsButExitsWithAnError() {
        assertThat(ShellStartCheck.findStartFailure(settings("false", "true"))).isEmpty();
    }

    @Test
    void isNotNeededWithoutCommandHooks() {
        assertThat(ShellStartCheck.isNeeded(HookSettingsFixtures.noHooks())).isFalse();
        assertThat(ShellStartCheck.isNeeded(settings("sh", "true"))).isTrue();
    }
}
