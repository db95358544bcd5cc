package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ServerVersion;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepSqlTest {

    private static final InstanceKey SERVER = new InstanceKey("db1", 3306);

    private static List<String> dryRun(String version, Step step) {
        return step.accept(new StepSql(ServerVersion.parse(version, ""), Set.of(), source -> source));
    }

    @ParameterizedTest
    @CsvSource({"5.7.22, master", "8.0.25, master", "8.0.26, source", "11.4.5-MariaDB, master"})
    void usesTheSemiSyncVariableNamesOfTheServerVersion(String version, String sourceKeyword) {
        assertThat(dryRun(version, new Step.SetSemiSync(SERVER, Step.SetSemiSync.Side.SOURCE, true)))
                .containsExactly("SET GLOBAL rpl_semi_sync_" + sourceKeyword + "_enabled = 1");
    }

    @ParameterizedTest
    @CsvSource({"8.0.31, SLAVE", "8.4.0, REPLICA", "11.4.5-MariaDB, SLAVE"})
    void disablesEventsWithTheSyntaxOfTheServerVersion(String version, String keyword) {
        Step disableEvents =
                new SettingStep.SetEventsEnabled(SERVER, List.of(new ScheduledEvents.Name("shop", "purge")), false);
        assertThat(dryRun(version, disableEvents)).anyMatch(sql -> sql.endsWith("DISABLE ON " + keyword));
    }

    @ParameterizedTest
    @CsvSource({"5.6.40, read_only", "8.0.31, super_read_only", "11.4.5-MariaDB, read_only"})
    void readOnlyIsSetUnderALockTimeout(String version, String variable) {
        assertThat(dryRun(version, new Step.SetReadOnly(SERVER, true, true, Duration.ofSeconds(3))))
                .containsExactly(
                        "SET SESSION lock_wait_timeout = 3",
                        "SET GLOBAL " + variable + " = 1",
                        "SET SESSION lock_wait_timeout = DEFAULT");
    }
}
