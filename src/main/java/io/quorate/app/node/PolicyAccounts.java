package io.quorate.app.node;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Selects the MySQL accounts to try for a server: first the account that its cluster's policy names, then the default
 * account. The fallback lets an operator set a policy before every server has the new account.
 *
 * <p>A server that was never probed belongs to a cluster only if a server of that cluster lists it as a replica, source
 * or Group Replication member. Quorate therefore never sends that server the password of another cluster.
 *
 * @param defaultAccount the current {@code MySQLTopologyUser} and its password
 * @param credentialSets the accounts by the names that policies use
 */
record PolicyAccounts(
        Supplier<Account> defaultAccount,
        Supplier<Map<String, Account>> credentialSets,
        Policies policies,
        ReadModel readModel)
        implements Accounts {

    @Override
    public List<Account> forServer(InstanceKey key) {
        Map<String, Account> accountsByName = credentialSets.get();
        if (accountsByName.isEmpty()) {
            return List.of(defaultAccount.get());
        }
        String cluster = clusterOf(key, readModel.view()).orElseGet(key::toString);
        Account policyAccount = accountsByName.get(policies.of(cluster).credentialSet());
        return policyAccount == null ? List.of(defaultAccount.get()) : List.of(policyAccount, defaultAccount.get());
    }

    private static Optional<String> clusterOf(InstanceKey key, FleetView view) {
        boolean wasProbed =
                view.member(key).filter(m -> m.instance().isPresent()).isPresent();
        return wasProbed
                ? view.clusterOf(key).map(cluster -> cluster.name())
                : view.clusters().stream()
                        .filter(cluster -> cluster.topology().members().stream()
                                .flatMap(member -> member.instance().stream())
                                .anyMatch(instance -> refersTo(instance, key)))
                        .findFirst()
                        .map(cluster -> cluster.name());
    }

    private static boolean refersTo(Instance instance, InstanceKey key) {
        return instance.replicas().contains(key)
                || Stream.concat(
                                instance.channels().stream().map(channel -> channel.source()),
                                instance.group().stream().flatMap(group -> group.members().stream()))
                        .anyMatch(key::equals);
    }
}
