package io.quorate.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellTrialTest {

    private static HookSettings settings(String shell, String hook) {
        return HookSettings.of(Map.of(HookPoint.PRE_FAILOVER, List.of(hook)), shell, Duration.ofSeconds(60), Set.of());
    }

    @Test
    void startsTheShellButNoHook(@TempDir Path folder) {
        assertThat(ShellTrial.failure(settings("sh", "touch " + folder.resolve("ran"))))
                .isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void namesAShellThatIsMissing() {
        assertThat(ShellTrial.failure(settings("/nonexistent/shell", "true")).orElseThrow())
                .contains("/nonexistent/shell");
    }

    @Test
    void anUnknownProgramMayRejectTheScript() {
        assertThat(ShellTrial.failure(settings("false", "true"))).isEmpty();
    }

    @Test
    void isNotNeededWithoutCommandHooks() {
        assertThat(ShellTrial.isNeeded(HookSettings.none())).isFalse();
        assertThat(ShellTrial.isNeeded(settings("sh", "true"))).isTrue();
    }
}
