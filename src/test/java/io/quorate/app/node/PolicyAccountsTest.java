package io.quorate.app.node;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.Accounts.Account;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.diagnose.policy.ReplicatedPolicies;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PolicyAccountsTest {

    private static final Account COMMON_ACCOUNT = new Account("quorate", Secret.of("a"));
    private static final Account BILLING_ACCOUNT = new Account("billing", Secret.of("b"));

    private final FakeLog log = new FakeLog();
    private final LiveReadModel readModel = SampleServers.readModel(log);
    private final PolicyAccounts accounts = new PolicyAccounts(
            () -> COMMON_ACCOUNT,
            () -> Map.of("billing", BILLING_ACCOUNT),
            new ReplicatedPolicies(
                    () -> ConfiguredPolicy.DEFAULT, () -> log.state().clusters()),
            readModel);

    private void setCredentialSet(String credentialSet) {
        log.propose(new ClusterChange.SetPolicy("c-1", true, new TreeMap<>(Map.of("credentialSet", credentialSet))));
    }

    @Test
    void aClusterSpecificAccountIsTriedFirstAndOnlyWithinThatCluster() {
        publishUnanalyzed(
                readModel,
                SampleServers.topology(
                        "db1:3306", SampleServers.successfulProbe(SampleServers.primary("db1", "shop", "db2", "db3"))));
        publishUnanalyzed(readModel, SampleServers.paymentsTopology());
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1")))));
        assertThat(accounts.forServer(key("db1"))).containsExactly(COMMON_ACCOUNT);

        setCredentialSet("billing");
        assertThat(accounts.forServer(key("db1"))).containsExactly(BILLING_ACCOUNT, COMMON_ACCOUNT);
        assertThat(accounts.forServer(key("db3")))
                .as("db3 was never probed, but db1 lists it as a replica")
                .containsExactly(BILLING_ACCOUNT, COMMON_ACCOUNT);
        assertThat(accounts.forServer(key("pay1"))).containsExactly(COMMON_ACCOUNT);
        assertThat(accounts.forServer(key("unknown-host"))).containsExactly(COMMON_ACCOUNT);

        // This credential set is not defined in this node's configuration.
        setCredentialSet("undefined-set");
        assertThat(accounts.forServer(key("db1"))).containsExactly(COMMON_ACCOUNT);
    }
}
