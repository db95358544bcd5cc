package io.quorate.config;

import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.Secret;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Loads the accounts that cluster policies refer to. {@code CredentialSets} maps each name to an option file. */
public final class CredentialSets {

    private CredentialSets() {}

    /**
     * Reads the files, which were validated when the configuration was loaded. A missing user or password defaults to
     * {@code MySQLTopologyUser} or {@code MySQLTopologyPassword}.
     *
     * @param newAccount receives a user and a password
     * @throws IllegalArgumentException with a message for the operator if a file has become unusable
     */
    public static <T> Map<String, T> accounts(Configuration config, BiFunction<String, Secret, T> newAccount) {
        Map<String, T> accounts = new TreeMap<>();
        config.get(TopologyKeys.CREDENTIAL_SETS)
                .forEach((name, file) -> accounts.put(name, account(config, name, file, newAccount)));
        return accounts;
    }

    private static <T> T account(
            Configuration config, String name, String file, BiFunction<String, Secret, T> newAccount) {
        try {
            CredentialsFile.Credentials credentials = CredentialsFile.read(Path.of(file));
            return newAccount.apply(
                    credentials.user().orElseGet(() -> config.get(TopologyKeys.MYSQL_TOPOLOGY_USER)),
                    credentials.password().orElseGet(() -> config.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)));
        } catch (CredentialsFile.UnusableFileException e) {
            throw new IllegalArgumentException(
                    "CredentialSets: the file " + file + " of \"" + name + "\" cannot be used: " + e.getMessage(), e);
        }
    }
}
