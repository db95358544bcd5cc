package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.Secret;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The loading step in which users and passwords from the credentials files override those in the JSON files. */
final class CredentialsStep {

    private final ConfigEnvironment environment;
    private final ValueReader reader;
    private final Findings findings;

    CredentialsStep(ConfigEnvironment environment, ValueReader reader, Findings findings) {
        this.environment = environment;
        this.reader = reader;
        this.findings = findings;
    }

    Configuration apply(Configuration config) {
        Configuration withBackendCredentials = apply(
                config,
                BackendKeys.MYSQL_ORCHESTRATOR_CREDENTIALS_CONFIG_FILE,
                BackendKeys.MYSQL_ORCHESTRATOR_USER,
                BackendKeys.MYSQL_ORCHESTRATOR_PASSWORD);
        return resolveCredentialSets(apply(
                withBackendCredentials,
                TopologyKeys.MYSQL_TOPOLOGY_CREDENTIALS_CONFIG_FILE,
                TopologyKeys.MYSQL_TOPOLOGY_USER,
                TopologyKeys.MYSQL_TOPOLOGY_PASSWORD));
    }

    /**
     * Processes {@code CredentialSets}: resolves each file's path against the working directory, and reads the file
     * once so that errors are reported early.
     */
    private Configuration resolveCredentialSets(Configuration config) {
        Map<String, String> files = new LinkedHashMap<>();
        config.get(TopologyKeys.CREDENTIAL_SETS).forEach((name, text) -> {
            try {
                Path file = environment.workingDirectory().resolve(Path.of(text));
                read(file, TopologyKeys.CREDENTIAL_SETS, config);
                files.put(name, file.toString());
            } catch (CredentialsFile.UnusableFileException | InvalidPathException e) {
                findings.error(
                        config.location(TopologyKeys.CREDENTIAL_SETS),
                        TopologyKeys.CREDENTIAL_SETS.name(),
                        TopologyKeys.CREDENTIAL_SETS + ": the file " + text + " of \"" + name + "\" cannot be used: "
                                + reason(e));
            }
        });
        return files.isEmpty() ? config : config.with(TopologyKeys.CREDENTIAL_SETS, Collections.unmodifiableMap(files));
    }

    private CredentialsFile.Credentials read(Path file, Key<?> key, Configuration config)
            throws CredentialsFile.UnusableFileException {
        CredentialsFile.Credentials credentials = CredentialsFile.read(file);
        credentials.warnings().forEach(text -> findings.warning(config.location(key), key.name(), file + ", " + text));
        return credentials;
    }

    private static String reason(Exception e) {
        return e instanceof CredentialsFile.UnusableFileException
                ? String.valueOf(e.getMessage())
                : "invalid file name";
    }

    private Configuration apply(
            Configuration config, Key<String> fileKey, Key<String> userKey, Key<Secret> passwordKey) {
        Optional<String> file = config.optionalText(fileKey);
        if (file.isEmpty()) {
            return config;
        }
        ConfigLocation location = config.location(fileKey).orElseThrow();
        try {
            CredentialsFile.Credentials credentials =
                    read(environment.workingDirectory().resolve(file.get()), fileKey, config);
            Configuration withUser = credentials
                    .user()
                    .map(user -> config.withExplicit(userKey, user, location))
                    .orElse(config);
            return credentials
                    .password()
                    .map(password -> withPassword(withUser, passwordKey, password, location))
                    .orElse(withUser);
        } catch (CredentialsFile.UnusableFileException | InvalidPathException e) {
            findings.error(
                    Optional.of(location),
                    fileKey.name(),
                    fileKey + ": the file " + file.get() + " cannot be used: " + reason(e));
            return config;
        }
    }

    private Configuration withPassword(
            Configuration config, Key<Secret> key, Secret password, ConfigLocation location) {
        Substitution.Outcome outcome = reader.substitute(key, password.reveal());
        outcome.redactedError()
                .ifPresent(reason -> findings.error(
                        Optional.of(location), key.name(), key + ", from the credentials file: " + reason));
        outcome.warning()
                .ifPresent(warning -> findings.warning(Optional.of(location), key.name(), key + ": " + warning));
        return config.withExplicit(key, Secret.of(outcome.text()), location);
    }
}
