package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Call;
import io.quorate.client.ScriptedNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PolicyCommandTest {

    private static final String POLICY_JSON = """
            {"cluster":"db1:3306","id":"c-1","settings":[
            {"name":"recoverPrimary","value":"true","source":"cluster","keys":["RecoverMasterClusterFilters"]},
            {"name":"relayLogs","value":"refuse","source":"configuration",
             "keys":["FailMasterPromotionIfSQLThreadNotUpToDate"]},
            {"name":"neverPromote","value":"","source":"default","keys":["PromotionIgnoreHostnameFilters"]}]}""";

    private final ScriptedNode node = new ScriptedNode();
    private final RecordedTerminal terminal = RecordedTerminal.nonInteractive();

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(String... arguments) {
        node.script(request -> ScriptedNode.Reply.json(POLICY_JSON));
        return terminal.run(Map.of("QUORATE_API", node.address()), List.of(arguments));
    }

    @Test
    void showsEachSettingWithItsSource() {
        assertThat(run("policy", "shop")).isZero();
        assertThat(terminal.stdout().lines())
                .containsExactly(
                        "recoverPrimary            true         set for this cluster",
                        "relayLogs                 refuse       FailMasterPromotionIfSQLThreadNotUpToDate",
                        "neverPromote              -            default");
        assertThat(node.paths()).contains("v2/clusters/shop/policy");
    }

    @Test
    void setsSeveralSettingsWithOnePatchRequest() {
        assertThat(run("policy", "shop", "set", "recoverPrimary=true", "neverPromote=^a=b$"))
                .isZero();
        assertThat(node.requests().get(node.requests().size() - 1).method()).isEqualTo("PATCH");
        assertThat(run("policy", "shop", "unset", "recoverPrimary", "--dry-run"))
                .isZero();
        assertThat(node.paths()).last().isEqualTo("v2/clusters/shop/policy?dryRun=true");
    }

    @Test
    void patchContainsOnlyTheNamedSettings() {
        Call setCall = PolicyArguments.call(
                "p", List.of("set", "recoverPrimary=true", "neverPromote=^a=b$"), /* isDryRun= */ false);
        assertThat(setCall.body()).contains("{\"settings\":{\"recoverPrimary\":\"true\",\"neverPromote\":\"^a=b$\"}}");
        Call unsetCall = PolicyArguments.call("p", List.of("unset", "recoverPrimary"), /* isDryRun= */ false);
        assertThat(unsetCall.body()).contains("{\"settings\":{\"recoverPrimary\":null}}");
    }

    @Test
    void invalidArgumentsCauseExitCode2() {
        assertThat(run("policy", "shop", "set")).isEqualTo(2);
        assertThat(run("policy", "shop", "set", "recoverPrimary")).isEqualTo(2);
        assertThat(run("policy", "shop", "drop", "recoverPrimary")).isEqualTo(2);
        assertThat(node.paths()).isEmpty();
    }
}
