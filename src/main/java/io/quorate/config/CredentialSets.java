package io.quorate.config;

import io.quorate.mysql.Accounts.Account;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Loads the accounts that cluster policies refer to. {@code CredentialSets} maps each name to an option file. */
public final class CredentialSets {

    private CredentialSets() {}

    /**
     * Reads the files, which were validated when the configuration was loaded. A missing user or password defaults to
     * {@code MySQLTopologyUser} or {@code MySQLTopologyPassword}.
     *
     * @throws IllegalArgumentException with a message for the operator if a file has become unusable
     */
    public static Map<String, Account> accounts(Configuration config) {
        Map<String, Account> accounts = new TreeMap<>();
        config.get(TopologyKeys.CREDENTIAL_SETS)
                .forEach((name, file) -> accounts.put(name, account(config, name, file)));
        return accounts;
    }

    private static Account account(Configuration config, String name, String file) {
        try {
            CredentialsFile.Credentials credentials = CredentialsFile.read(Path.of(file));
            return new Account(
                    credentials.user().orElseGet(() -> config.get(TopologyKeys.MYSQL_TOPOLOGY_USER)),
                    credentials.password().orElseGet(() -> config.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)));
        } catch (CredentialsFile.UnusableFileException e) {
            throw new IllegalArgumentException(
                    "CredentialSets: the file " + file + " of \"" + name + "\" cannot be used: " + e.getMessage(), e);
        }
    }
}
