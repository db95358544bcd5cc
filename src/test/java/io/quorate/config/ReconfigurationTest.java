package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.Reconfiguration.Accepted;
import io.quorate.config.Reconfiguration.Refused;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReconfigurationTest {

    private final ConfigFiles files;

    ReconfigurationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    private Accepted reloadExpectingAcceptance(Configuration running, String text) {
        return (Accepted) Reconfiguration.of(running, files.loadText(text));
    }

    @Test
    void refusesAnInvalidFile() {
        Configuration running = files.loadValid("{}");
        Reconfiguration outcome =
                Reconfiguration.of(running, files.loadText("{\"Debug\": 1, \"MySQLTopologyUser\": \"x\"}"));
        assertThat(outcome).isInstanceOf(Refused.class);
        assertThat(((Refused) outcome).findings()).anyMatch(Finding::isError);
    }

    @Test
    void reportsAppliedKeysAndKeysThatNeedARestart() {
        Configuration running = files.loadValid("{\"ListenAddress\": \":1\", \"MySQLTopologyUser\": \"a\"}");
        Accepted outcome =
                reloadExpectingAcceptance(running, "{\"ListenAddress\": \":2\", \"MySQLTopologyUser\": \"b\"}");
        assertThat(outcome.effective()).containsExactly("MySQLTopologyUser");
        assertThat(outcome.needRestart()).containsExactly("ListenAddress");
        assertThat(outcome.next().get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("b");
        assertThat(outcome.next().get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo(":1");
    }

    @Test
    void nextReloadStillReportsAKeyThatNeedsARestart() {
        Configuration running = files.loadValid("{\"ListenAddress\": \":1\"}");
        Accepted first = reloadExpectingAcceptance(running, "{\"ListenAddress\": \":2\"}");
        assertThat(reloadExpectingAcceptance(first.next(), "{\"ListenAddress\": \":2\"}")
                        .needRestart())
                .containsExactly("ListenAddress");
        assertThat(reloadExpectingAcceptance(first.next(), "{\"ListenAddress\": \":1\"}")
                        .needRestart())
                .isEmpty();
    }

    @Test
    void deletedKeyRevertsToItsDefault() {
        Configuration running = files.loadValid("{\"UnseenInstanceForgetHours\": 5, \"PowerAuthUsers\": [\"a\"]}");
        Accepted outcome = reloadExpectingAcceptance(running, "{}");
        assertThat(outcome.effective()).containsExactlyInAnyOrder("UnseenInstanceForgetHours", "PowerAuthUsers");
        assertThat(outcome.next().get(DiscoveryKeys.UNSEEN_INSTANCE_FORGET_HOURS))
                .isEqualTo(240);
        assertThat(outcome.next().get(HttpSecurityKeys.POWER_AUTH_USERS)).containsExactly("*");
    }

    @Test
    void aNewPasswordIsAChange() {
        Configuration running = files.loadValid("{\"MySQLTopologyPassword\": \"a\"}");
        assertThat(reloadExpectingAcceptance(running, "{\"MySQLTopologyPassword\": \"b\"}")
                        .effective())
                .containsExactly("MySQLTopologyPassword");
        assertThat(reloadExpectingAcceptance(running, "{\"MySQLTopologyPassword\": \"a\"}")
                        .effective())
                .isEmpty();
    }

    @Test
    void theSameFileChangesNothing() {
        String text = "{\"RaftBind\": \"a\", \"RecoveryPeriodBlockMinutes\": 5}";
        Accepted outcome = reloadExpectingAcceptance(files.loadValid(text), text);
        assertThat(outcome.effective()).isEmpty();
        assertThat(outcome.needRestart()).isEmpty();
    }
}
