package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.Reconfiguration.Accepted;
import io.quorate.config.Reconfiguration.Refused;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReconfigurationTest {

    private final ConfigFiles files;

    ReconfigurationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    private Accepted reloadExpectingAcceptance(Configuration runningConfiguration, String text) {
        return (Accepted) Reconfiguration.of(runningConfiguration, files.loadText(text));
    }

    @Test
    void refusesAnInvalidFile() {
        Configuration runningConfiguration = files.loadValid("{}");
        Reconfiguration outcome = Reconfiguration.of(
                runningConfiguration, files.loadText("{\"Debug\": 1, \"MySQLTopologyUser\": \"x\"}"));
        assertThat(outcome).isInstanceOf(Refused.class);
        assertThat(((Refused) outcome).findings()).anyMatch(Finding::isError);
    }

    @Test
    void reportsAppliedKeysAndKeysThatNeedARestart() {
        Configuration runningConfiguration =
                files.loadValid("{\"ListenAddress\": \":1\", \"MySQLTopologyUser\": \"a\"}");
        Accepted outcome = reloadExpectingAcceptance(
                runningConfiguration, "{\"ListenAddress\": \":2\", \"MySQLTopologyUser\": \"b\"}");
        assertThat(outcome.appliedKeys()).containsExactly("MySQLTopologyUser");
        assertThat(outcome.keysNeedingRestart()).containsExactly("ListenAddress");
        assertThat(outcome.next().get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("b");
        assertThat(outcome.next().get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo(":1");
    }

    @Test
    void nextReloadStillReportsAKeyThatNeedsARestart() {
        Configuration runningConfiguration = files.loadValid("{\"ListenAddress\": \":1\"}");
        Accepted firstReload = reloadExpectingAcceptance(runningConfiguration, "{\"ListenAddress\": \":2\"}");
        assertThat(reloadExpectingAcceptance(firstReload.next(), "{\"ListenAddress\": \":2\"}")
                        .keysNeedingRestart())
                .containsExactly("ListenAddress");
        assertThat(reloadExpectingAcceptance(firstReload.next(), "{\"ListenAddress\": \":1\"}")
                        .keysNeedingRestart())
                .isEmpty();
    }

    @Test
    void deletedKeyRevertsToItsDefault() {
        Configuration runningConfiguration =
                files.loadValid("{\"UnseenInstanceForgetHours\": 5, \"PowerAuthUsers\": [\"a\", \"*\"]}");
        Accepted outcome = reloadExpectingAcceptance(runningConfiguration, "{}");
        assertThat(outcome.appliedKeys()).containsExactlyInAnyOrder("UnseenInstanceForgetHours", "PowerAuthUsers");
        assertThat(outcome.next().get(DiscoveryKeys.UNSEEN_INSTANCE_FORGET_HOURS))
                .isEqualTo(240);
        assertThat(outcome.next().get(HttpSecurityKeys.POWER_AUTH_USERS)).containsExactly("*");
    }

    @Test
    void aChangedPasswordIsReportedAsAnAppliedKey() {
        Configuration runningConfiguration = files.loadValid("{\"MySQLTopologyPassword\": \"a\"}");
        assertThat(reloadExpectingAcceptance(runningConfiguration, "{\"MySQLTopologyPassword\": \"b\"}")
                        .appliedKeys())
                .containsExactly("MySQLTopologyPassword");
        assertThat(reloadExpectingAcceptance(runningConfiguration, "{\"MySQLTopologyPassword\": \"a\"}")
                        .appliedKeys())
                .isEmpty();
    }

    @Test
    void reloadingAnUnchangedFileChangesNothing() {
        String text = "{\"RaftBind\": \"a\", \"RecoveryPeriodBlockMinutes\": 5}";
        Accepted outcome = reloadExpectingAcceptance(files.loadValid(text), text);
        assertThat(outcome.appliedKeys()).isEmpty();
        assertThat(outcome.keysNeedingRestart()).isEmpty();
    }
}
