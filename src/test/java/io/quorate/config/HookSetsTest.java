package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.HookSettingsFixtures;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.config.hooks.HookPoint;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookSetsTest {

    @TempDir
    private Path folder;

    private ConfigFiles files;

    @BeforeEach
    void createConfigFiles() {
        files = new ConfigFiles(folder);
    }

    @Test
    void hookPointsOmittedFromAHookSetUseTheGlobalHooks() {
        Configuration configuration = files.loadText("""
                        {"PreFailoverProcesses": ["echo a", "echo b"],
                         "PostFailoverProcesses": ["echo c"],
                         "HookSets": {"billing": {"PreFailoverProcesses": ["echo d"], "PostFailoverProcesses": []},
                                      "plain": {}}}""").configuration().orElseThrow();
        Map<String, HookSettings> settingsByHookSet = HookSettingsMapper.settingsByHookSet(configuration);
        assertThat(settingsByHookSet).containsOnlyKeys("billing", "plain");
        assertThat(settingsByHookSet
                        .getOrDefault("billing", HookSettingsFixtures.noHooks())
                        .hooks(HookPoint.PRE_FAILOVER))
                .hasSize(1);
        assertThat(settingsByHookSet
                        .getOrDefault("billing", HookSettingsFixtures.noHooks())
                        .hooks(HookPoint.POST_FAILOVER))
                .isEmpty();
        assertThat(settingsByHookSet
                        .getOrDefault("plain", HookSettingsFixtures.noHooks())
                        .hooks(HookPoint.PRE_FAILOVER))
                .hasSize(2);
    }

    @Test
    void errorsNameTheHookSet() {
        assertThat(files.errors("""
                {"HookSets": {"billing": {"PreFailoverProceses": ["echo"], "PostFailoverProcesses": "echo"}}}"""))
                .anySatisfy(error -> assertThat(error)
                        .contains("in \"billing\", PreFailoverProceses", "did you mean PreFailoverProcesses?"))
                .anySatisfy(error -> assertThat(error).contains("PostFailoverProcesses is not a list"));
        assertThat(files.errors("""
                {"HookSets": {"billing": {"PreFailoverProcesses": ["echo {failedHots}"]}}}"""))
                .anySatisfy(error -> assertThat(error).contains("in \"billing\": ", "{failedHost}"));
    }
}
