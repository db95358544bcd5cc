package io.quorate.config;

import io.quorate.mysql.Accounts.Account;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The accounts that policies name: {@code CredentialSets} says in which file each stands. */
public final class CredentialSets {

    private CredentialSets() {}

    /**
     * Reads the files, which were found good when the configuration was read. A user or password that one leaves out is
     * that of {@code MySQLTopologyUser} and {@code MySQLTopologyPassword}.
     *
     * @throws IllegalArgumentException with a sentence when a file cannot be used any more
     */
    public static Map<String, Account> accounts(Configuration c) {
        Map<String, Account> accounts = new TreeMap<>();
        c.get(TopologyKeys.CREDENTIAL_SETS).forEach((name, file) -> accounts.put(name, account(c, name, file)));
        return accounts;
    }

    private static Account account(Configuration c, String name, String file) {
        try {
            CredentialsFile.Credentials read = CredentialsFile.read(Path.of(file));
            return new Account(
                    read.user().orElseGet(() -> c.get(TopologyKeys.MYSQL_TOPOLOGY_USER)),
                    read.password().orElseGet(() -> c.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)));
        } catch (CredentialsFile.Unusable e) {
            throw new IllegalArgumentException(
                    "CredentialSets: the file " + file + " of \"" + name + "\" cannot be used: " + e.getMessage(), e);
        }
    }
}
